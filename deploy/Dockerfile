# Run this in the root of the repository: docker build -f deploy/Dockerfile -t meerkat .
# The variables, volumes, ports, user id and command are those of the official image `zookeeper`.
FROM node:22-slim AS build
WORKDIR /meerkat
COPY . .
# The server compares the times of the .tsbuildinfo files with those recorded in its bundle. Layers
# round these times, so the bundle would count as outdated.
RUN npm ci \
 && npx tsc -b packages/*/tsconfig.json \
 && node tools/bundle.mjs \
 && node tools/build-console.mjs \
 && node tools/build-playground.mjs \
 && npm prune --omit=dev \
 && find packages -name '*.tsbuildinfo' -delete

FROM node:22-slim
# Kerberos, and the programs that health checks for the official image use.
RUN apt-get update \
 && apt-get install -y --no-install-recommends libgssapi-krb5-2 curl netcat-openbsd wget \
 && rm -rf /var/lib/apt/lists/* \
 && groupmod --new-name zookeeper node \
 && usermod --login zookeeper node \
 && install -d -o zookeeper -g zookeeper /conf /data /datalog /logs

WORKDIR /meerkat
COPY --from=build /meerkat/package.json /meerkat/LICENSE ./
COPY --from=build /meerkat/node_modules ./node_modules
COPY --from=build /meerkat/packages ./packages
COPY deploy/docker/bin ./bin
COPY deploy/docker/docker-entrypoint.sh /

ENV PATH=$PATH:/meerkat/bin:/meerkat/node_modules/.bin
ENV ZOO_CONF_DIR=/conf \
    ZOO_DATA_DIR=/data \
    ZOO_DATA_LOG_DIR=/datalog \
    ZOO_LOG_DIR=/logs \
    ZOO_TICK_TIME=2000 \
    ZOO_INIT_LIMIT=5 \
    ZOO_SYNC_LIMIT=2 \
    ZOO_MAX_CLIENT_CNXNS=60 \
    ZOO_STANDALONE_ENABLED=true \
    ZOO_ADMINSERVER_ENABLED=true \
    ZOO_AUTOPURGE_PURGEINTERVAL=0 \
    ZOO_AUTOPURGE_SNAPRETAINCOUNT=3

VOLUME /data /datalog /logs
EXPOSE 2181 2888 3888 8080
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
