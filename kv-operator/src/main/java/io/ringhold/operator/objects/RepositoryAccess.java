package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.BackupVolume;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives a pod what it needs to open a backup repository: the key, and a volume or a way to S3.
record RepositoryAccess(BackupRepository repository, @Nullable BackupClaim claim) {
  private static final String VOLUME_DIR = "/backups";
  private static final String STORE_CA_DIR = "/etc/ringhold-store-ca";

  private static final List<String> S3_SECRETS =
      List.of(
          "AWS_ACCESS_KEY_ID",
          "AWS_SECRET_ACCESS_KEY",
          "AWS_SESSION_TOKEN",
          "AWS_REGION",
          "AWS_ENDPOINT_URL");

  /// The repository as an argument of `kv backup`.
  String location() {
    if (repository.volume instanceof BackupVolume volume) {
      return volume.path == null ? VOLUME_DIR : VOLUME_DIR + "/" + volume.path;
    }
    return requireNonNullElse(repository.url, "");
  }

  void addTo(PodSpecBuilder pod, ContainerBuilder container) {
    pod.withServiceAccountName(repository.serviceAccountName);
    if (repository.volume == null) {
      S3_SECRETS.forEach(name -> container.addToEnv(secret(name, true)));
    }
    container.addToEnv(secret("RINGHOLD_BACKUP_KEY", false));
    if (repository.volume instanceof BackupVolume volume) {
      mount(pod, container, volume);
    } else {
      reachStore(pod, container);
    }
  }

  /// Mounts the whole volume. The kubelet would create a `subPath` as root, and the pod could not
  /// write to it on a volume that ignores `fsGroup`.
  private void mount(PodSpecBuilder pod, ContainerBuilder container, BackupVolume volume) {
    // This also decides how the volume is attached, so it must be the same for all pods.
    boolean isReadOnly = claim != null && claim.access() == BackupClaim.Access.READ_ONLY_MANY;
    pod.addNewVolume()
        .withName(BackupObjects.REPOSITORY_VOLUME)
        .withNewPersistentVolumeClaim(volume.claimName, isReadOnly ? true : null)
        .endVolume();
    container.addToVolumeMounts(
        isReadOnly
            ? StatefulSets.readOnlyMount(BackupObjects.REPOSITORY_VOLUME, VOLUME_DIR)
            : StatefulSets.mount(BackupObjects.REPOSITORY_VOLUME, VOLUME_DIR));
  }

  private void reachStore(PodSpecBuilder pod, ContainerBuilder container) {
    if (repository.caConfigMapName != null) {
      pod.addNewVolume()
          .withName("store-ca")
          .withNewConfigMap()
          .withName(repository.caConfigMapName)
          .endConfigMap()
          .endVolume();
      container
          .addToVolumeMounts(StatefulSets.readOnlyMount("store-ca", STORE_CA_DIR))
          .addToEnv(new EnvVar("AWS_CA_BUNDLE", STORE_CA_DIR + "/" + TlsObjects.AUTHORITIES, null));
    }
    if (repository.proxy != null) {
      // The JVM's own setting also covers the calls that fetch credentials. gRPC follows it too, so
      // the members are excepted. The pattern of the field keeps other options out.
      String[] address = repository.proxy.split(":", 2);
      container.addToEnv(
          new EnvVar(
              "JDK_JAVA_OPTIONS",
              "-Dhttps.proxyHost=%s -Dhttps.proxyPort=%s -Dhttp.nonProxyHosts=*.svc|*.cluster.local"
                  .formatted(address[0], address[1]),
              null));
    }
  }

  /// Maps one key of the repository's Secret to an environment variable. Mapping the whole Secret
  /// would let its author run code through JAVA_TOOL_OPTIONS.
  private EnvVar secret(String name, boolean optional) {
    return new EnvVarBuilder()
        .withName(name)
        .withNewValueFrom()
        .withNewSecretKeyRef(name, repository.secretName, optional)
        .endValueFrom()
        .build();
  }
}
