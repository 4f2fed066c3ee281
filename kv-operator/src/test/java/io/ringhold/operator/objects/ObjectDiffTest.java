package io.ringhold.operator.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.ObjectFieldSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What Kubernetes answers is written in another way than what was sent, and is the same.
final class ObjectDiffTest {
  private final KvCluster cluster = new KvCluster();

  @BeforeEach
  void begin() {
    cluster.getMetadata().setName("orders");
    cluster.getMetadata().setNamespace("shop");
    cluster.getMetadata().setUid("u");
  }

  private StatefulSet set() {
    return StatefulSets.of(cluster, 3, 3);
  }

  /// @param answers what stands in Kubernetes' answer in place of what was sent, in turn
  private static StatefulSet answered(StatefulSet sent, String... answers) {
    String json = Serialization.asJson(sent);
    for (int i = 0; i < answers.length; i += 2) {
      assertThat(json).contains(answers[i]);
      json = json.replace(answers[i], answers[i + 1]);
    }
    return Serialization.unmarshal(json, StatefulSet.class);
  }

  @Test
  void emptyStringsAreLeftOut() {
    cluster.getSpec().pod.priorityClassName = "";
    cluster.getSpec().pod.env = List.of(new EnvVar("A", "", null));
    cluster.getSpec().pod.tolerations =
        List.of(new TolerationBuilder().withKey("").withOperator("Exists").withEffect("").build());
    assertThat(
            ObjectDiff.isNone(
                set(),
                answered(
                    set(),
                    "\"priorityClassName\":\"\",",
                    "",
                    "\"name\":\"A\",\"value\":\"\"",
                    "\"name\":\"A\"",
                    "\"effect\":\"\",\"key\":\"\",",
                    "")))
        .isTrue();
  }

  @Test
  void anEmptyStringCanHaveADefault() {
    cluster.getSpec().pod.env =
        List.of(
            new EnvVar(
                "A",
                null,
                new EnvVarSource(null, new ObjectFieldSelector("", "metadata.uid"), null, null)));
    assertThat(
            ObjectDiff.isNone(
                set(), answered(set(), "\"apiVersion\":\"\"", "\"apiVersion\":\"v1\"")))
        .isTrue();
  }

  @Test
  void whatAUserHasEmptiedIsADifference() {
    cluster.getSpec().pod.priorityClassName = "high";
    StatefulSet before = set();
    cluster.getSpec().pod.priorityClassName = "";
    assertThat(ObjectDiff.isNone(set(), before)).isFalse();
  }

  /// Left out it would mean that a token is mounted.
  @Test
  void falseIsNotLeftOut() {
    assertThat(
            ObjectDiff.isNone(
                set(), answered(set(), "\"automountServiceAccountToken\":false,", "")))
        .isFalse();
  }

  @Test
  void amountsAreWrittenInAnotherWayAndRoundedUp() {
    cluster
        .getSpec()
        .resources
        .setRequests(Map.of("cpu", new Quantity("1000m"), "memory", new Quantity("0.5Gi")));
    cluster.getSpec().resources.setLimits(Map.of("cpu", new Quantity("1500.5m")));
    assertThat(
            ObjectDiff.isNone(
                set(),
                answered(
                    set(),
                    "\"1000m\"",
                    "\"1\"",
                    "\"0.5Gi\"",
                    "\"512Mi\"",
                    "\"1500.5m\"",
                    "\"1501m\"")))
        .isTrue();
    assertThat(ObjectDiff.isNone(set(), answered(set(), "\"1500.5m\"", "\"1502m\""))).isFalse();
  }

  @Test
  void onlyAmountsAreComparedAsAmounts() {
    cluster.getSpec().pod.env = List.of(new EnvVar("A", "1000m", null));
    assertThat(ObjectDiff.isNone(set(), answered(set(), "\"1000m\"", "\"1\""))).isFalse();
  }

  /// A list with two entries of one name is refused by Kubernetes.
  @Test
  void aVariableThatIsSaidTwiceStandsInThePodOnce() {
    cluster.getSpec().pod.env =
        List.of(
            new EnvVar("A", "first", null),
            new EnvVar("QUARKUS_SHUTDOWN_DELAY", "1s", null),
            new EnvVar("A", "last", null));
    cluster.getSpec().image.pullSecrets = List.of("registry", "registry");
    var pod = set().getSpec().getTemplate().getSpec();
    assertThat(pod.getContainers().getFirst().getEnv())
        .filteredOn(variable -> !variable.getName().startsWith("RINGHOLD_"))
        .containsExactly(
            new EnvVar("QUARKUS_SHUTDOWN_DELAY", "1s", null), new EnvVar("A", "last", null));
    assertThat(pod.getImagePullSecrets()).hasSize(1);
  }
}
