# For scripts at the top of the checkout to read: Kafka's jars into $work/jars-$version, by Maven. Where they cannot be had, the
# script ends as skipped.
BUILD=${BUILD:-build}
work=$BUILD/kafka-dump
version=${KAFKA_VERSION:-4.1.1}
# The tests of Kafka's storage have a plug-in for tiered storage in a directory.
test_jar() { echo "<dependency><groupId>org.apache.kafka</groupId><artifactId>$1</artifactId><version>$version</version><classifier>test</classifier></dependency>"; }

if ! command -v java >/dev/null || ! command -v mvn >/dev/null; then
	echo "SKIPPED: Kafka's programs need java and mvn"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

if [ ! -e "$work/jars-$version/complete" ]; then
	rm -rf "$work/jars-$version"
	mkdir -p "$work/jars-$version"
	cat >"$work/pom.xml" <<XML
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>bifang</groupId><artifactId>kafka-dump</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>$version</version></dependency>
    $([ -z "${KAFKA_VERSION:-}" ] || { test_jar kafka-storage; test_jar kafka-clients; })
  </dependencies>
</project>
XML
	mvn -q -B -f "$work/pom.xml" dependency:copy-dependencies \
		-DoutputDirectory="$PWD/$work/jars-$version" -DincludeScope=runtime || {
		echo "SKIPPED: Maven does not get the jars of Kafka $version"
		echo "0 passed, 0 failed, 1 skipped"
		exit 0
	}
	touch "$work/jars-$version/complete"
fi
