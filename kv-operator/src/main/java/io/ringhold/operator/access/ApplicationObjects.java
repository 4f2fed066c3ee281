package io.ringhold.operator.access;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvUser;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.observe.TlsReader;
import java.net.HttpURLConnection;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The objects that a user's application needs in its namespace: the certificate authority, and a
/// Secret with the password.
///
/// The operator can write to namespaces that the author of a KvUser cannot. So another namespace
/// has to agree first, and objects that somebody else has made are never touched.
record ApplicationObjects(KubernetesClient client, KvUser user) {
  /// The namespace annotation that lists the clusters whose objects the namespace accepts, as
  /// `NAMESPACE.NAME`, separated by commas.
  private static final String CLUSTERS = "ringhold.io/clusters";

  private static final String PASSWORD = "RINGHOLD_PASSWORD";
  private static final int PASSWORD_BYTES = 24;

  static String namespace(KvUser user) {
    return Objects.requireNonNullElse(
        user.getSpec().applicationNamespace, user.getMetadata().getNamespace());
  }

  private boolean isBesideCluster() {
    return namespace(user).equals(user.getMetadata().getNamespace());
  }

  void copyAuthority(KvCluster cluster, Instant now) throws NotAppliedException {
    Secret nodes = TlsReader.certificate(client, cluster);
    if (nodes == null) {
      throw new NotAppliedException(
          "the KvCluster has no certificates, so it does not check users. Set its spec.tls");
    }
    if (isBesideCluster()) {
      return;
    }
    ConfigMap wanted =
        new ConfigMapBuilder()
            .withMetadata(
                metadata(ResourceNames.trust(cluster), ResourceNames.clusterName(cluster)))
            .addToData(TlsObjects.AUTHORITIES, TlsObjects.text(nodes, TlsObjects.AUTHORITIES))
            .build();
    ConfigMap there = existing(cluster, wanted);
    if (there == null) {
      client.resource(wanted).create();
    } else if (!wanted.getData().equals(there.getData())) {
      wanted.getMetadata().getAnnotations().put(ResourceNames.CHANGE_TIME, now.toString());
      wanted.getMetadata().setResourceVersion(there.getMetadata().getResourceVersion());
      client
          .resource(wanted)
          .fieldManager(ResourceNames.OPERATOR)
          .forceConflicts()
          .serverSideApply();
    }
  }

  /// Returns the password in the user's Secret. A missing Secret is created with a random password.
  String password(KvCluster cluster) throws NotAppliedException {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    Secret wanted =
        secret()
            .addToStringData("RINGHOLD_ENDPOINTS", ResourceNames.address(cluster))
            .addToStringData("RINGHOLD_USER", user.getMetadata().getName())
            .addToStringData(PASSWORD, Base64.getUrlEncoder().encodeToString(random))
            .build();
    Secret there = existing(cluster, wanted);
    String password =
        TlsObjects.text(there == null ? client.resource(wanted).create() : there, PASSWORD);
    if (password.length() < PASSWORD_BYTES) {
      throw new NotAppliedException(
          "the password in the Secret %s is too short. Delete the Secret to get a new one"
              .formatted(wanted.getMetadata().getName()));
    }
    return password;
  }

  void deleteSecret() {
    Secret wanted = secret().build();
    try {
      Secret there = client.resource(wanted).get();
      if (there != null && hasSameOwner(there, wanted)) {
        client.resource(there).delete();
      }
    } catch (KubernetesClientException e) {
      // In a namespace that is closed to the operator, it has made nothing.
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
    }
  }

  private SecretBuilder secret() {
    String name = user.getMetadata().getName();
    return new SecretBuilder()
        .withMetadata(
            metadata(
                user.getSpec().cluster + "-user-" + name,
                user.getMetadata().getNamespace() + "/" + name));
  }

  private ObjectMeta metadata(String name, String owner) {
    return new ObjectMetaBuilder()
        .withNamespace(namespace(user))
        .withName(name)
        .addToAnnotations(ResourceNames.OWNER, owner)
        .build();
  }

  /// Returns the live object with the name of `wanted`, or null. Throws if its owner annotation
  /// differs, or if it is in another namespace that does not accept this cluster's objects.
  private <T extends HasMetadata> @Nullable T existing(KvCluster cluster, T wanted)
      throws NotAppliedException {
    if (!isBesideCluster() && !agrees(cluster)) {
      throw new NotAppliedException(
          "the namespace %1$s has not agreed to get objects from this cluster. Run: kubectl annotate namespace %1$s %2$s=%3$s"
              .formatted(namespace(user), CLUSTERS, ResourceNames.clusterName(cluster)));
    }
    T there = client.resource(wanted).get();
    if (there != null && !hasSameOwner(there, wanted)) {
      throw new NotAppliedException(
          "the %s %s/%s exists already, and belongs to somebody else. Delete it if nobody needs it"
              .formatted(wanted.getKind(), namespace(user), wanted.getMetadata().getName()));
    }
    return there;
  }

  private boolean agrees(KvCluster cluster) {
    Namespace target = client.namespaces().withName(namespace(user)).get();
    return target != null
        && List.of(annotation(target, CLUSTERS).split("\\s*,\\s*"))
            .contains(ResourceNames.clusterName(cluster));
  }

  private static boolean hasSameOwner(HasMetadata there, HasMetadata wanted) {
    return annotation(there, ResourceNames.OWNER).equals(annotation(wanted, ResourceNames.OWNER));
  }

  private static String annotation(HasMetadata object, String name) {
    return object.getMetadata().getAnnotations().getOrDefault(name, "");
  }
}
