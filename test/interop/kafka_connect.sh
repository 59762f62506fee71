#!/bin/bash
# Kafka Connect's JSON converter writes records of every logical type, and kafka_connect.pl reads them. Needs Java 17 and Maven.
# Ends with `N passed, N failed, N skipped`.
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=test/lib.sh
. test/lib.sh
work=$ROOT/build/kafka-connect

get_jars() {
	mkdir -p "$work"
	cat >"$work/pom.xml" <<XML
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>bifang</groupId><artifactId>kafka-connect</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-json</artifactId><version>4.1.1</version></dependency>
  </dependencies>
</project>
XML
	mvn -q -B -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/jars" -DincludeScope=runtime &&
		touch "$work/complete"
}

if ! command -v java >/dev/null || { [ ! -e "$work/complete" ] && ! get_jars; }; then
	echo "SKIPPED: Kafka Connect's converter needs java, and its jars from Maven"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

# Where the server's user can read them.
export CONNECT_JARS=$RUN/connect-jars
rm -rf "$CONNECT_JARS"
cp -r "$work/jars" "$CONNECT_JARS"
cp test/interop/ConnectRecords.java "$CONNECT_JARS"
chmod -R a+rX "$CONNECT_JARS"
TAP_DIR=tap-connect test/tap.sh test/interop/kafka_connect.pl | awk '{ print }
	/^ok / { passed++ }
	/^not ok / { failed++ }
	END { printf "%d passed, %d failed, 0 skipped\n", passed, failed; exit failed > 0 || passed == 0 }'
