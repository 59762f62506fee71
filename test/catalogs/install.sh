# shellcheck shell=bash
# For run.sh and sharing.sh to read: what both need, and Iceberg's REST server in $PEERS. Ends the caller if that cannot be had.
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh
use_java_17

skip() {
	echo "SKIPPED: $*"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
}

# jars NAME GROUP:ARTIFACT:VERSION[:CLASSIFIER]...: these and what they need, except other jars of Hadoop.
jars() {
	local name=$1 group artifact version classifier
	shift
	[ -e "$PEERS/$name-jars/complete" ] && return
	{
		echo '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><groupId>bifang</groupId>'
		echo "<artifactId>$name</artifactId><version>1</version><packaging>pom</packaging><dependencies>"
		while IFS=: read -r group artifact version classifier; do
			echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version>"
			echo "${classifier:+<classifier>$classifier</classifier>}<exclusions><exclusion><groupId>org.apache.hadoop</groupId>"
			echo '<artifactId>*</artifactId></exclusion></exclusions></dependency>'
		done < <(printf '%s\n' "$@")
		echo '</dependencies></project>'
	} >"$PEERS/$name.xml"
	rm -rf "$PEERS/$name-jars"
	mvn -q -B -f "$PEERS/$name.xml" dependency:copy-dependencies -DoutputDirectory="$PEERS/$name-jars" -DincludeScope=runtime ||
		skip "Maven does not get the jars for $name"
	touch "$PEERS/$name-jars/complete"
}

for program in java javac mvn python3; do
	command -v $program >/dev/null || skip "real catalogs need $program"
done
hadoop=(org.apache.hadoop:hadoop-client-{api,runtime}:3.4.1)
jars rest org.apache.iceberg:iceberg-{core,api,aws,aws-bundle}:1.10.0 org.apache.iceberg:iceberg-core:1.10.0:tests \
	org.eclipse.jetty:jetty-servlet:11.0.25 org.xerial:sqlite-jdbc:3.50.3.0 org.slf4j:slf4j-simple:2.0.17 \
	org.assertj:assertj-core:3.27.3 "${hadoop[@]}"
