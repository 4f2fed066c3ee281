# The server, as it runs in a pod, and the kv command line. The context is the root of a checkout whose jars are built: `make image`.
FROM docker.io/library/eclipse-temurin:25-jre

ARG VERSION=dev
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Ringhold server" \
      org.opencontainers.image.description="One node of a strongly consistent, sharded key-value store, and its command line" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"

# Without --chmod, a strict umask in the checkout would hide the files from the user of the image.
COPY --chmod=755 kv-server/target/quarkus-app/lib /opt/ringhold/server/lib
COPY --chmod=755 kv-server/target/quarkus-app/quarkus /opt/ringhold/server/quarkus
COPY --chmod=755 kv-cli/target/lib /opt/ringhold/cli/lib
COPY --chmod=755 kv-server/target/quarkus-app/app /opt/ringhold/server/app
COPY --chmod=755 kv-server/target/quarkus-app/quarkus-run.jar kv-server/init /opt/ringhold/server/
COPY --chmod=755 kv-cli/target/kv-cli.jar kv-cli/backup.jvm deploy/images/kv-server/follow-ready /opt/ringhold/cli/
COPY --chmod=755 kv-server/server.jvm deploy/images/kv-server/pod.jvm deploy/images/dns.security /opt/ringhold/
COPY --chmod=755 deploy/images/kv-server/kv deploy/images/kv-server/kv-server /usr/local/bin/

# A user that the platform assigns is in group 0.
RUN cd /opt/ringhold && grep -hv '^-Xmx' server.jvm pod.jvm >server.args && rm server.jvm pod.jvm && \
    install -d -o 10001 -g 0 -m 775 /data
# See kv-server/train.
ARG KV_TRAINING
RUN --mount=type=bind,source=deploy/images/kv-server/train,target=/train \
    --mount=type=bind,source=kv-server/train,target=/train-server sh /train

ENV RINGHOLD_DATA_DIR=/data/ringhold
# Nobody reaches the loopback of a container. So a node without certificates refuses to start, and says how to open it.
ENV RINGHOLD_HOST=0.0.0.0
EXPOSE 7400 7500 7600 7700
USER 10001:10001
WORKDIR /opt/ringhold/server
ENTRYPOINT ["kv-server"]
