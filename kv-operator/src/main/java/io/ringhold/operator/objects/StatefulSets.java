package io.ringhold.operator.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.ServerSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds a cluster's StatefulSet. Pods start in parallel because they need each other. Updates are
/// `OnDelete`, because Kubernetes cannot see which shards a restart would stop.
public final class StatefulSets {
  private static final String TLS_DIR = "/etc/ringhold-tls";
  private static final String REPLICATION_VARIABLE = "RINGHOLD_REPLICATION";

  /// How long a stopping pod keeps serving, so that it is marked unready before it refuses calls.
  private static final String SHUTDOWN_DELAY = "5s";

  private StatefulSets() {}

  /// Builds the stateful set with `replicas` pods, of which the first `founders` are listed as the
  /// cluster's founding members. The replication factor and TLS stage are those of the spec.
  public static StatefulSet of(KvCluster cluster, int replicas, int founders) {
    return of(
        cluster, replicas, founders, cluster.getSpec().replicationFactor, TlsStage.goal(cluster));
  }

  /// Like the other overload, with the pods' initial `replication` factor and TLS stage given.
  public static StatefulSet of(
      KvCluster cluster, int replicas, int founders, int replication, TlsStage tls) {
    PodTemplateSpec template = template(cluster, founders, replication, tls);
    String revision = hash(template);
    template.getMetadata().getAnnotations().put(ResourceNames.REVISION, revision);
    var metadata = ResourceNames.owned(cluster, cluster.getMetadata().getName());
    metadata.setAnnotations(
        new LinkedHashMap<>(
            Map.of(
                ResourceNames.FOUNDERS,
                Integer.toString(founders),
                ResourceNames.WISH,
                wish(cluster))));
    return new StatefulSetBuilder()
        .withMetadata(metadata)
        .withNewSpec()
        .withReplicas(replicas)
        .withServiceName(ResourceNames.peers(cluster))
        .withPodManagementPolicy("Parallel")
        .withNewUpdateStrategy()
        .withType("OnDelete")
        .endUpdateStrategy()
        .withRevisionHistoryLimit(3)
        .withNewPersistentVolumeClaimRetentionPolicy()
        .withWhenDeleted(cluster.getSpec().storage.whenDeleted.name())
        .withWhenScaled("Retain")
        .endPersistentVolumeClaimRetentionPolicy()
        .withNewSelector()
        .withMatchLabels(ResourceNames.selector(cluster))
        .endSelector()
        .withTemplate(UnauthenticatedAccess.addTo(template))
        .withVolumeClaimTemplates(DataClaims.template(cluster))
        .endSpec()
        .build();
  }

  /// Returns the initial replication factor in the environment of the set's pod template, if any.
  public static Optional<Integer> replication(StatefulSet set) {
    return variable(set.getSpec().getTemplate().getSpec(), REPLICATION_VARIABLE)
        .map(Ints::tryParse);
  }

  static Optional<String> variable(PodSpec pod, String name) {
    return pod.getContainers().stream()
        .filter(container -> container.getName().equals(ResourceNames.CONTAINER))
        .flatMap(container -> container.getEnv().stream())
        .filter(variable -> variable.getName().equals(name))
        .findAny()
        .map(EnvVar::getValue);
  }

  /// Returns a hash of all pod settings that a user can give. While it stays the same, a change of
  /// the pod template comes from the operator itself.
  public static String wish(KvCluster cluster) {
    KvClusterSpec spec = cluster.getSpec();
    Map<String, Object> podSettings = podSettings(spec);
    podSettings.put("restartTime", spec.restartTime == null ? "" : spec.restartTime);
    if (spec.restartAt != null) {
      podSettings.put("restartAt", spec.restartAt);
    }
    return hash(podSettings);
  }

  /// Whether `hash` is the hash of the spec's pod settings, in the current or the older format.
  public static boolean isWish(KvCluster cluster, @Nullable String hash) {
    KvClusterSpec spec = cluster.getSpec();
    Map<String, Object> podSettings = podSettings(spec);
    podSettings.put("restartAt", spec.restartAt == null ? "" : spec.restartAt);
    return wish(cluster).equals(hash)
        || (spec.restartTime == null && hash(podSettings).equals(hash));
  }

  private static Map<String, Object> podSettings(KvClusterSpec spec) {
    Map<String, Object> podSettings = new LinkedHashMap<>();
    podSettings.put("version", spec.version);
    podSettings.put("image", spec.image);
    podSettings.put("resources", spec.resources);
    podSettings.put("topology", spec.topology);
    podSettings.put("pod", spec.pod);
    // Without settings, the hash stays the one that an operator without this field has written.
    settings(spec).forEach(variable -> podSettings.put(variable.getName(), variable.getValue()));
    return podSettings;
  }

  private static PodTemplateSpec template(
      KvCluster cluster, int founders, int replication, TlsStage tls) {
    KvClusterSpec spec = cluster.getSpec();
    Map<String, String> labels = new LinkedHashMap<>(spec.pod.labels);
    labels.putAll(ResourceNames.selector(cluster));
    labels.put("app.kubernetes.io/component", "server");
    Map<String, String> annotations = new LinkedHashMap<>(spec.pod.annotations);
    if (spec.restartTime != null) {
      annotations.put("ringhold.io/restart-time", spec.restartTime);
    }
    if (spec.restartAt != null) {
      annotations.put("ringhold.io/restart-at", spec.restartAt);
    }
    PodTemplateSpec template =
        new PodTemplateSpecBuilder()
            .withNewMetadata()
            .withLabels(labels)
            .withAnnotations(annotations)
            .endMetadata()
            .withNewSpec()
            .withServiceAccountName(cluster.getMetadata().getName())
            .withAutomountServiceAccountToken(false)
            .withEnableServiceLinks(false)
            .withTerminationGracePeriodSeconds((long) spec.pod.terminationGracePeriodSeconds)
            .withSecurityContext(SecurityContexts.ofPod(spec.pod))
            .withContainers(container(cluster, founders, replication, tls))
            .addAllToContainers(spec.pod.sidecars.stream().map(StatefulSets::sidecar).toList())
            .addNewVolume()
            .withName("cluster-info")
            .withNewConfigMap()
            .withName(ResourceNames.clusterInfo(cluster))
            .endConfigMap()
            .endVolume()
            .addNewVolume()
            .withName("tmp")
            .withNewEmptyDir()
            .endEmptyDir()
            .endVolume()
            .addAllToVolumes(spec.pod.volumes)
            .withTopologySpreadConstraints(PodPlacement.zones(cluster))
            .withAffinity(PodPlacement.affinity(cluster))
            .withTolerations(spec.pod.tolerations)
            .withNodeSelector(spec.pod.nodeSelector)
            .withPriorityClassName(spec.pod.priorityClassName)
            .withImagePullSecrets(
                spec.image.pullSecrets.stream().distinct().map(LocalObjectReference::new).toList())
            .endSpec()
            .build();
    return spec.tls == null ? template : withTls(cluster, template);
  }

  /// Mounts one directory with the nodes' certificate and their trusted token issuers.
  private static PodTemplateSpec withTls(KvCluster cluster, PodTemplateSpec template) {
    return template
        .edit()
        .editMetadata()
        .addToAnnotations("prometheus.io/scheme", "https")
        .endMetadata()
        .editSpec()
        .addNewVolume()
        .withName("tls")
        .withNewProjected()
        .addNewSource()
        .withNewSecret()
        .withName(ResourceNames.certificate(cluster))
        .endSecret()
        .endSource()
        .addNewSource()
        .withNewConfigMap()
        .withName(ResourceNames.trust(cluster))
        .addNewItem(TlsObjects.ISSUERS, null, TlsObjects.ISSUERS)
        .withOptional(true)
        .endConfigMap()
        .endSource()
        .endProjected()
        .endVolume()
        .editFirstContainer()
        .addToVolumeMounts(readOnlyMount("tls", TLS_DIR))
        .endContainer()
        .endSpec()
        .build();
  }

  private static Container container(
      KvCluster cluster, int founders, int replication, TlsStage tls) {
    KvClusterSpec spec = cluster.getSpec();
    return new ContainerBuilder()
        .withName(ResourceNames.CONTAINER)
        .withImage(ResourceNames.image(spec))
        .withImagePullPolicy(spec.image.pullPolicy.name())
        .withPorts(
            port("grpc", ResourceNames.GRPC),
            port("raft", ResourceNames.RAFT),
            port("http", ResourceNames.HTTP),
            port("management", ResourceNames.MANAGEMENT))
        .withEnv(environment(cluster, founders, replication, tls))
        .withResources(spec.resources)
        // Allow half an hour: the node replays logs, and reports by itself if it is stuck.
        .withStartupProbe(probe(spec, "started", 1, 1800))
        .withLivenessProbe(probe(spec, "live", 10, 6))
        .withReadinessProbe(probe(spec, "ready", 2, 2))
        .addToVolumeMounts(mount(ResourceNames.VOLUME, "/data"))
        .addToVolumeMounts(readOnlyMount("cluster-info", "/etc/ringhold"))
        .addToVolumeMounts(mount("tmp", "/tmp"))
        .addAllToVolumeMounts(spec.pod.volumeMounts)
        .withSecurityContext(SecurityContexts.ofContainer())
        .build();
  }

  /// Gives a sidecar a security context if it has none, as Pod Security level "restricted" demands.
  private static Container sidecar(Container given) {
    return given.getSecurityContext() == null
        ? given.edit().withSecurityContext(SecurityContexts.ofContainer()).build()
        : given;
  }

  private static List<EnvVar> environment(
      KvCluster cluster, int founders, int replication, TlsStage tls) {
    KvClusterSpec spec = cluster.getSpec();
    String name = cluster.getMetadata().getName();
    List<EnvVar> environment = new ArrayList<>();
    environment.add(field("RINGHOLD_NODE", "metadata.name"));
    environment.add(field("RINGHOLD_MACHINE", "spec.nodeName"));
    environment.add(value("RINGHOLD_CLUSTER", ResourceNames.clusterName(cluster)));
    environment.add(value("RINGHOLD_DATA_DIR", "/data/ringhold"));
    environment.add(value("RINGHOLD_CLUSTER_INFO_DIR", "/etc/ringhold"));
    environment.add(value("RINGHOLD_SHARDS", Integer.toString(spec.shards)));
    environment.add(value(REPLICATION_VARIABLE, Integer.toString(replication)));
    environment.add(
        value(
            "RINGHOLD_MEMBERS",
            IntStream.range(0, founders)
                .mapToObj(i -> name + "-" + i)
                .map(member -> member + "=" + addresses(cluster, member))
                .collect(Collectors.joining(","))));
    environment.add(value("RINGHOLD_ADVERTISE", addresses(cluster, "$(RINGHOLD_NODE)")));
    environment.add(value("QUARKUS_SHUTDOWN_DELAY", SHUTDOWN_DELAY));
    if (spec.tls != null) {
      environment.add(value(TlsStage.DIRECTORY_VARIABLE, TLS_DIR));
    }
    if (tls == TlsStage.SEND || tls == TlsStage.ACCEPT) {
      environment.add(value(TlsStage.PLAINTEXT_VARIABLE, tls.name()));
    }
    if (tls == TlsStage.ACCEPT || tls == TlsStage.REFUSE) {
      // These variables configure kv when somebody runs it in the pod.
      environment.add(value("RINGHOLD_CACERT", TLS_DIR + "/" + TlsObjects.AUTHORITIES));
      environment.add(value("RINGHOLD_CERT", TLS_DIR + "/" + TlsObjects.CERTIFICATE));
      environment.add(value("RINGHOLD_CERT_KEY", TLS_DIR + "/" + TlsObjects.KEY));
    }
    environment.addAll(settings(spec));
    environment.addAll(spec.pod.env);
    // Kubernetes refuses a list that has a name twice; in a pod the last one would count.
    SequencedMap<String, EnvVar> byName = new LinkedHashMap<>();
    environment.forEach(variable -> byName.putLast(variable.getName(), variable));
    return List.copyOf(byName.values());
  }

  private static List<EnvVar> settings(KvClusterSpec spec) {
    if (!(spec.settings instanceof ServerSettings set)) {
      return List.of();
    }
    return Stream.of(
            ifSet("RINGHOLD_HISTORY_MINUTES", set.historyMinutes),
            ifSet("RINGHOLD_HISTORY_MIB", set.historyMib),
            ifSet("RINGHOLD_DISK_FREE_MIB_MIN", set.diskFreeMibMin),
            ifSet("RINGHOLD_COMPACTION_MIB_PER_SECOND", set.compactionMibPerSecond),
            ifSet(
                "RINGHOLD_HTTP_HOSTS",
                set.httpHosts == null ? null : String.join(",", set.httpHosts)),
            ifSet(
                "RINGHOLD_LOG_FORMAT",
                set.logFormat == null ? null : set.logFormat.name().toLowerCase(Locale.ROOT)),
            ifSet("RINGHOLD_TRACING_ENDPOINT", set.tracingEndpoint),
            ifSet("RINGHOLD_TRACING_SAMPLE_RATIO", set.tracingSampleRatio))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<EnvVar> ifSet(String name, @Nullable Object setting) {
    return Optional.ofNullable(setting).map(set -> value(name, set.toString()));
  }

  /// Returns a member's addresses as DNS names, because a restarted pod gets another IP address.
  private static String addresses(KvCluster cluster, String member) {
    String host = ResourceNames.memberHost(cluster, member);
    return "%s:%s/%s:%s".formatted(host, ResourceNames.GRPC, host, ResourceNames.RAFT);
  }

  private static EnvVar value(String name, String value) {
    return new EnvVarBuilder().withName(name).withValue(value).build();
  }

  private static EnvVar field(String name, String path) {
    return new EnvVarBuilder()
        .withName(name)
        .withNewValueFrom()
        .withNewFieldRef("v1", path)
        .endValueFrom()
        .build();
  }

  private static ContainerPort port(String name, int number) {
    return new ContainerPortBuilder()
        .withName(name)
        .withContainerPort(number)
        .withProtocol("TCP")
        .build();
  }

  private static Probe probe(KvClusterSpec spec, String check, int periodSeconds, int failures) {
    return new ProbeBuilder()
        .withNewHttpGet()
        .withPath("/q/health/" + check)
        .withPort(new IntOrString("management"))
        .withScheme(spec.tls == null ? "HTTP" : "HTTPS")
        .endHttpGet()
        .withPeriodSeconds(periodSeconds)
        .withTimeoutSeconds(5)
        .withFailureThreshold(failures)
        .build();
  }

  static String hash(Object value) {
    return Hashing.sha256()
        .hashString(Serialization.asJson(value), UTF_8)
        .toString()
        .substring(0, 16);
  }

  static VolumeMount mount(String volume, String path) {
    return new VolumeMountBuilder().withName(volume).withMountPath(path).build();
  }

  static VolumeMount readOnlyMount(String volume, String path) {
    return new VolumeMountBuilder(mount(volume, path)).withReadOnly(true).build();
  }
}
