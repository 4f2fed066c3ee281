package io.ringhold.operator;

import static io.ringhold.operator.observe.Resources.named;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.objects.VolumeSpec;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.ReplicationCheck;
import io.ringhold.operator.plan.Operation;
import io.ringhold.operator.report.StatusReport;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// The objects of a cluster of three members for which there is nothing to do. Its pods have no
/// address, so no order to a member leaves the test.
record Converged(KvCluster cluster) {
  static final Instant NOW = Instant.parse("2026-12-17T07:00:00Z");
  private static final String MACHINE = "machine";

  static Converged of(String namespace, String name) {
    KvCluster cluster = named(new KvCluster(), name);
    cluster.getMetadata().setNamespace(namespace);
    cluster.getMetadata().setGeneration(1L);
    cluster.getSpec().version = "1";
    return new Converged(cluster);
  }

  /// What all clusters share.
  static void prepare(ApiServer kubernetes) throws IOException {
    kubernetes.put("nodes", machine(MACHINE));
    kubernetes.serve("/.well-known/openid-configuration", "{\"issuer\":\"i\"}");
    kubernetes.serve("/openid/v1/jwks", "{\"keys\":[]}");
  }

  static Node machine(String name) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .withNewStatus()
        .endStatus()
        .build();
  }

  void putInto(ApiServer kubernetes) throws IOException {
    StatefulSet set = set();
    VolumeSpec storage = VolumeSpec.of(cluster.getSpec().storage);
    List<HasMetadata> all = new ArrayList<>(List.of(set, cluster));
    List<KubeView.Pod> pods = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      all.add(pod(set, i));
      all.add(claim(i));
      pods.add(new KubeView.Pod(i, member(i), "", null, null, true, false, "", null, null, 0, NOW));
    }
    String issuers =
        "{\"issuers\":[{\"issuer\":\"i\",\"audience\":\"ringhold://%s\",\"keys\":{\"keys\":[]}}]}"
            .formatted(ResourceNames.clusterName(cluster));
    KubeView kube =
        new KubeView(
            List.of(set),
            List.of(),
            List.of(),
            pods,
            List.of(
                new KubeView.Volume(
                    0,
                    "",
                    "",
                    false,
                    false,
                    false,
                    null,
                    null,
                    storage,
                    storage,
                    storage.bytes(),
                    new KubeView.Expansion.Possible(""),
                    false,
                    false,
                    false,
                    Set.of(ClaimMark.TLS_BY_DEFAULT))),
            List.of(new KubeView.Machine(MACHINE, Map.of(), "", false)),
            true,
            new KubeView.Tls(null, issuers, stage(), KubeView.Tls.SPREAD, List.of(), List.of()));
    all.addAll(TlsObjects.of(cluster, kube, NOW));
    all.addAll(SupportObjects.around(cluster, kube.machines(), ClusterInfo.founded("id")));
    cluster.setStatus(
        StatusReport.of(
            new ObservedState(NOW, cluster, kube, view(Set.of())),
            new Operation(Operation.Type.None, "", "", ""),
            null));
    for (HasMetadata object : all) {
      kubernetes.put(object.getPlural(), object);
    }
  }

  private TlsStage stage() {
    return cluster.getSpec().tls == null ? TlsStage.OFF : TlsStage.REFUSE;
  }

  StatefulSet set() {
    return StatefulSets.of(cluster, 3, 3, 3, stage());
  }

  private String member(int ordinal) {
    return cluster.getMetadata().getName() + "-" + ordinal;
  }

  Pod pod(StatefulSet set, int ordinal) {
    Pod pod =
        new PodBuilder()
            .withNewMetadataLike(set.getSpec().getTemplate().getMetadata())
            .withName(member(ordinal))
            .withNamespace(cluster.getMetadata().getNamespace())
            .withCreationTimestamp(NOW.toString())
            .endMetadata()
            .withNewStatus()
            .addNewCondition()
            .withType("Ready")
            .withStatus("True")
            .endCondition()
            .endStatus()
            .build();
    pod.setSpec(set.getSpec().getTemplate().getSpec());
    return pod;
  }

  PersistentVolumeClaim claim(int ordinal) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName("data-" + member(ordinal))
        .withNamespace(cluster.getMetadata().getNamespace())
        .withLabels(ResourceNames.selector(cluster))
        .addToAnnotations(ArgoCd.SYNC_OPTIONS, "Prune=false,Delete=false")
        .addToAnnotations(ClaimMark.TLS_BY_DEFAULT.annotation(), "true")
        .addToAnnotations(ResourceNames.STORE, "disk of " + member(ordinal))
        .addToAnnotations(
            ResourceNames.STORAGE, VolumeSpec.of(cluster.getSpec().storage).annotation())
        .endMetadata()
        .withNewSpec()
        .withNewResources()
        .addToRequests("storage", cluster.getSpec().storage.size)
        .endResources()
        .endSpec()
        .withNewStatus()
        .addToCapacity("storage", cluster.getSpec().storage.size)
        .endStatus()
        .build();
  }

  /// What its nodes answer.
  KvView view(Set<String> silent) {
    List<String> names = IntStream.range(0, 3).mapToObj(this::member).toList();
    List<String> up = names.stream().filter(name -> !silent.contains(name)).toList();
    KvView.Level level = up.equals(names) ? KvView.Level.WHOLE : KvView.Level.AT_RISK;
    return new KvView.Known(
        "id",
        1,
        3,
        new ReplicationCheck.NotNeeded(),
        member(0),
        level,
        names.stream()
            .map(name ->
                new KvView.Member(
                    name,
                    "disk of " + name,
                    KvView.State.ACTIVE,
                    "",
                    "1",
                    up.contains(name),
                    up.contains(name),
                    1,
                    0,
                    false,
                    null))
            .toList(),
        List.of(new KvView.Shard(0, level, names, up, "")),
        List.of(),
        0,
        0,
        false,
        cluster.getSpec().rebalance.movesAtOnce,
        true,
        cluster.getSpec().rebalance.bytesPerSecond,
        List.of());
  }
}
