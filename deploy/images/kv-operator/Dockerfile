# The operator. The context is the root of a checkout whose jars are built: `make image`.
FROM docker.io/library/eclipse-temurin:25-jre

ARG VERSION=dev
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Ringhold operator" \
      org.opencontainers.image.description="Creates, scales, upgrades and mends Ringhold clusters in Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"

# Without --chmod, a strict umask in the checkout would hide the files from the user of the image.
COPY --chmod=755 kv-operator/target/quarkus-app/lib /opt/ringhold/operator/lib
COPY --chmod=755 kv-operator/target/quarkus-app/quarkus /opt/ringhold/operator/quarkus
COPY --chmod=755 kv-operator/target/quarkus-app/app /opt/ringhold/operator/app
COPY --chmod=755 kv-operator/target/quarkus-app/quarkus-run.jar /opt/ringhold/operator/
COPY --chmod=755 deploy/images/kv-operator/operator.jvm deploy/images/dns.security /opt/ringhold/

EXPOSE 7700
USER 10001:10001
WORKDIR /opt/ringhold/operator
ENTRYPOINT ["java", "@/opt/ringhold/operator.jvm", "-jar", "quarkus-run.jar"]
