# PostgreSQL with bifang_fdw preloaded, and the program bifang_rest. From the top of the checkout:
#
#   docker build --pull -f docs/Dockerfile --build-arg POSTGRES=17 -t bifang .
#   docker run -d -e POSTGRES_PASSWORD=secret -p 127.0.0.1:5432:5432 bifang
#
# No container engine has built this file. test/dockerfile.sh ran its steps in a bare Debian 12 tree with
# POSTGRES=15, and wrote a lake table there. That tree has Debian's PostgreSQL, while the real image has
# the PostgreSQL project's packages and an entrypoint script.

ARG POSTGRES=17

# Debian 13 has librdkafka 2.8, with which the extension is slower (docs/limits.md).
FROM postgres:${POSTGRES}-bookworm AS build
WORKDIR /src
COPY . /src
# A library that is built with the headers of a later minor release may not load.
RUN apt-get update && apt-get install -y --no-install-recommends "postgresql-server-dev-$PG_MAJOR=$PG_VERSION" \
    && test/tools/deps.sh build
RUN make -s -j"$(nproc)" DESTDIR=/installed install

FROM postgres:${POSTGRES}-bookworm
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libbrotli1 libcurl4 libexpat1 \
        libjansson4 liblz4-1 libmicrohttpd12 librdkafka1 libsnappy1v5 libxxhash0 libzstd1 \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /installed/usr /usr

# initdb copies this line. Add it yourself to a data directory that already exists.
RUN echo "shared_preload_libraries = 'bifang_fdw'" >>"/usr/share/postgresql/$PG_MAJOR/postgresql.conf.sample"
