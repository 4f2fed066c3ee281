package io.ringhold.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectFieldSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterSpec.Spread;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.ObjectDiff;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.SupportObjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Whatever a user says, the API server's answer is recognized as what was sent. If it were not,
/// the operator would write the same object for ever.
final class AnswersE2E {
  private static final String NAMESPACE = "ringhold-answers";
  private static KubernetesClient client;

  @BeforeAll
  static void begin() {
    client = new KubernetesClientBuilder().build();
    new TestCluster(client, NAMESPACE);
  }

  @AfterAll
  static void end() {
    new TestCluster(client, NAMESPACE).close();
    client.close();
  }

  private static Arguments said(String what, Consumer<KvClusterSpec> how) {
    return Arguments.of(what, how);
  }

  private static Arguments variable(String what, EnvVarSource from) {
    return said(what, spec -> spec.pod.env = List.of(new EnvVar("A", null, from)));
  }

  private static Arguments requests(String what, Map<String, Quantity> amounts) {
    return said(
        what,
        spec -> {
          spec.resources.setRequests(amounts);
          spec.resources.setLimits(amounts);
        });
  }

  static Stream<Arguments> wishes() {
    return Stream.of(
        said("nothing", _ -> {}),
        said("no priority class", spec -> spec.pod.priorityClassName = ""),
        said("an empty variable", spec -> spec.pod.env = List.of(new EnvVar("A", "", null))),
        said(
            "a variable twice, and one of the operator's",
            spec ->
                spec.pod.env =
                    List.of(
                        new EnvVar("A", "1", null),
                        new EnvVar("A", "2", null),
                        new EnvVar("QUARKUS_SHUTDOWN_DELAY", "1s", null))),
        variable(
            "a field of the pod",
            new EnvVarSource(null, new ObjectFieldSelector("", "metadata.uid"), null, null)),
        variable(
            "an amount of the container",
            new EnvVarSource(
                null,
                null,
                new ResourceFieldSelector("", new Quantity("1000m"), "limits.cpu"),
                null)),
        variable(
            "a key of a ConfigMap",
            new EnvVarSource(new ConfigMapKeySelector("k", "some", false), null, null, null)),
        variable(
            "a key of a Secret",
            new EnvVarSource(null, null, null, new SecretKeySelector("k", "some", true))),
        said(
            "tolerations with empty fields",
            spec ->
                spec.pod.tolerations =
                    List.of(
                        new Toleration("", "", "Exists", null, ""),
                        new Toleration("NoExecute", "a", "", 0L, ""))),
        said(
            "empty labels",
            spec -> {
              spec.pod.labels = Map.of("a", "");
              spec.pod.annotations = Map.of("a", "");
              spec.pod.nodeSelector = Map.of("a", "");
            }),
        requests("amounts in another way", Map.of("cpu", new Quantity("2000m"))),
        requests("amounts that are rounded", Map.of("cpu", new Quantity("100.5m"))),
        requests("a broken number of bytes", Map.of("memory", new Quantity("1.5Gi"))),
        requests("bytes with an exponent", Map.of("memory", new Quantity("1e9"))),
        said("a secret twice", spec -> spec.image.pullSecrets = List.of("some", "some")),
        said("no storage class", spec -> spec.storage.storageClassName = ""),
        said("a size in another way", spec -> spec.storage.size = new Quantity("1024Mi")),
        said("a restart", spec -> spec.restartTime = "2026-11-21T10:00:00Z"),
        said(
            "another spread",
            spec -> {
              spec.topology.hosts = Spread.Preferred;
              spec.topology.zones = Spread.Required;
            }),
        said(
            "no spread",
            spec -> {
              spec.topology.hosts = Spread.Ignored;
              spec.topology.zones = Spread.Ignored;
            }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("wishes")
  void theAnswerIsWhatWasSent(String what, Consumer<KvClusterSpec> how) {
    // As the API server keeps the resource, with its own idea of empty fields.
    KvCluster kept = client.resource(cluster("some", how)).dryRun().create();
    for (HasMetadata sent : objects(kept)) {
      HasMetadata answer = client.resource(sent).patch(applying(List.of("All")));
      assertThat(ObjectDiff.isNone(sent, answer))
          .as("%s: %s was sent, %s came back", what, sent, answer)
          .isTrue();
    }
  }

  /// By this the operator knows that it need not try again.
  @Test
  void whatIsAppliedTwiceKeepsItsVersion() {
    KvCluster paused =
        client.resource(cluster("paused", spec -> spec.paused = true)).serverSideApply();
    for (HasMetadata sent : objects(paused)) {
      HasMetadata first = client.resource(sent).patch(applying(List.of()));
      HasMetadata second = client.resource(sent).patch(applying(List.of()));
      assertThat(second.getMetadata().getGeneration())
          .as(sent.getKind())
          .isEqualTo(first.getMetadata().getGeneration());
      // Of these two the controllers write the status meanwhile.
      if (!List.of("StatefulSet", "PodDisruptionBudget").contains(sent.getKind())) {
        assertThat(second.getMetadata().getResourceVersion())
            .as(sent.getKind())
            .isEqualTo(first.getMetadata().getResourceVersion());
      }
    }
  }

  private static List<HasMetadata> objects(KvCluster cluster) {
    List<HasMetadata> objects =
        new ArrayList<>(SupportObjects.around(cluster, List.of(), ClusterInfo.founded("some id")));
    objects.add(StatefulSets.of(cluster, 0, 3));
    return objects;
  }

  private static PatchContext applying(List<String> dryRun) {
    return new PatchContext.Builder()
        .withPatchType(PatchType.SERVER_SIDE_APPLY)
        .withFieldManager("kv-operator")
        .withForce(true)
        .withDryRun(dryRun)
        .build();
  }

  private static KvCluster cluster(String name, Consumer<KvClusterSpec> how) {
    KvCluster cluster = new KvCluster();
    cluster.getMetadata().setName(name);
    cluster.getMetadata().setNamespace(NAMESPACE);
    cluster.getSpec().version = "1";
    cluster.getSpec().storage.size = new Quantity("1Gi");
    how.accept(cluster.getSpec());
    return cluster;
  }
}
