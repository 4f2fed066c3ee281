# The checker with its workload, for tests on Kubernetes. The context is the root of a checkout whose jars are built: `make image`.
FROM docker.io/library/eclipse-temurin:25-jre

# Without --chmod, a strict umask in the checkout would hide the files from the user of the image.
COPY --chmod=755 testing/kv-verify/target/lib /opt/ringhold/verify/lib
COPY --chmod=755 testing/kv-verify/target/kv-verify.jar deploy/images/dns.security /opt/ringhold/verify/
COPY --chmod=755 deploy/images/kv-verify/verify /opt/ringhold/verify/

USER 10001:10001
WORKDIR /tmp
ENTRYPOINT ["/opt/ringhold/verify/verify"]
