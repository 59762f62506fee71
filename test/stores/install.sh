# shellcheck shell=bash
# For run.sh and the benchmark to read: installs real stores and other engines into $PEERS. Each function fails if its
# package cannot be had. The environment keeps every AWS SDK away from instance metadata and from the user's own keys.
export PEERS=${PEERS:-$ROOT/build/peers}
export AWS_EC2_METADATA_DISABLED=true AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null SPARK_LOCAL_IP=127.0.0.1
mkdir -p "$PEERS"

# install_python NAME PACKAGE...
install_python() {
	"$ROOT/test/tools/venv.sh" "$PEERS/$1" "${@:2}"
}

install_engines() {
	install_python store-py duckdb==1.5.5 duckdb-extension-{iceberg,avro,httpfs,tpch}==1.5.5 polars polars-iceberg chdb \
		'pyiceberg[pyarrow,pyiceberg-core,sql-sqlite]==0.12.*' pytz psycopg2-binary
}

# All that the quick passes need.
install_pyiceberg() {
	install_python quick-py 'pyiceberg[pyarrow,pyiceberg-core]==0.12.*' psycopg2-binary
}

# install_jars NAME GROUP:ARTIFACT:VERSION...
install_jars() {
	local dir=$PEERS/$1 group artifact version
	shift
	[ "$(cat "$dir/complete" 2>/dev/null)" = "$*" ] && return
	mkdir -p "$dir"
	{
		echo '<project><modelVersion>4.0.0</modelVersion><groupId>bifang</groupId><artifactId>peer</artifactId>'
		echo '<version>1</version><packaging>pom</packaging><dependencies>'
		printf '%s\n' "$@" | while IFS=: read -r group artifact version; do
			echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
		done
		echo '</dependencies></project>'
	} >"$dir/pom.xml"
	mvn -q -B -f "$dir/pom.xml" dependency:copy-dependencies -DoutputDirectory="$dir/jars" -DincludeScope=runtime &&
		echo "$*" >"$dir/complete"
}

# Two suites can ask for MinIO at once.
install_minio() {
	flock 7
	[ -x "$PEERS/stores/bin/minio" ] ||
		micromamba create -q -y -p "$PEERS/stores" --override-channels -c conda-forge minio-server seaweedfs >/dev/null
} 7>"$PEERS/stores.lock"

install_seaweedfs() {
	install_minio
}

install_azurite() {
	[ -x "$PEERS/azurite/node_modules/.bin/azurite-blob" ] ||
		npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$PEERS/azurite" azurite@3.37.0
}

install_gcs() {
	[ -x "$PEERS/gcs/fake-gcs-server" ] || GOBIN=$PEERS/gcs go install github.com/fsouza/fake-gcs-server@v1.56.1
}

install_hdfs() {
	install_jars hdfs org.apache.hadoop:hadoop-client-{minicluster,api,runtime}:3.4.1 junit:junit:4.13.2 \
		org.mockito:mockito-core:4.11.0 javax.xml.bind:jaxb-api:2.2.11
}

install_spark() {
	install_python spark-py pyspark==3.5.6 &&
		install_jars spark org.apache.iceberg:iceberg-{spark-runtime-3.5_2.12,aws-bundle}:1.10.0 org.xerial:sqlite-jdbc:3.50.3.0
}
