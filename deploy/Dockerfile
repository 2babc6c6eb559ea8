# Run this in the root of the repository: docker build -f deploy/Dockerfile -t meerkat .
# The variables, volumes, ports, user id and command are those of the official image `zookeeper`.
FROM node:26-bookworm-slim AS executable
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1 zip
WORKDIR /source
COPY . .
RUN npm ci && node tools/release/linux/executables.mjs /executable

FROM debian:bookworm-slim AS system
RUN apt-get update \
 && apt-get upgrade -y \
 && apt-get install -y --no-install-recommends \
      busybox curl libatomic1 libgssapi-krb5-2 netcat-openbsd tini wget
COPY deploy/docker /scripts
RUN /scripts/assemble-root.sh /image

FROM scratch
LABEL org.opencontainers.image.title=Meerkat org.opencontainers.image.licenses=Apache-2.0
COPY --from=system /image /
COPY --from=executable /executable /meerkat
WORKDIR /meerkat

ENV PATH=/usr/bin:/meerkat:/meerkat/bin
# ZOO_TICK_TIME, ZOO_INIT_LIMIT and ZOO_SYNC_LIMIT are 2000, 5 and 2 by default. The entry script sets
# them, because the images of Confluent and Bitnami have other defaults.
ENV ZOO_CONF_DIR=/conf \
    ZOO_DATA_DIR=/data \
    ZOO_DATA_LOG_DIR=/datalog \
    ZOO_LOG_DIR=/logs \
    ZOO_MAX_CLIENT_CNXNS=60 \
    ZOO_STANDALONE_ENABLED=true \
    ZOO_ADMINSERVER_ENABLED=true \
    ZOO_AUTOPURGE_PURGEINTERVAL=0 \
    ZOO_AUTOPURGE_SNAPRETAINCOUNT=3

VOLUME /data /datalog /logs
EXPOSE 2181 2888 3888 8080
# Loading a large database from disk can take minutes. The script changes to user 1000 first.
HEALTHCHECK --interval=10s --timeout=15s --start-period=10m --retries=6 CMD ["zkServer.sh", "live"]
# It starts as root, gives new volumes to user 1000, and runs the server as that user.
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
