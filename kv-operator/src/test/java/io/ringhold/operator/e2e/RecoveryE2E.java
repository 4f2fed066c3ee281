package io.ringhold.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.api.RecoveryStatus.RecoveryState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Three members lose two disks, and `spec.recover` makes the cluster whole again.
final class RecoveryE2E {
  private static final String NAMESPACE = "ringhold-recovery";
  private static final String SURVIVOR = "orders-2";
  private static final List<String> LOST = List.of("orders-0", "orders-1");
  private static final String EXPORT =
      "kv export /tmp/export >/tmp/said 2>&1 && wc -l </tmp/export && sha256sum /tmp/export && rm /tmp/export || ! cat /tmp/said";

  @AutoClose private final KubernetesClient client = new KubernetesClientBuilder().build();
  private final Set<String> printed = new HashSet<>();

  @Test
  void twoOfThreeDisksAreLost() throws IOException {
    try (var cluster = new TestCluster(client, NAMESPACE)) {
      try {
        loseAndRecover(cluster);
      } catch (AssertionError | RuntimeException e) {
        print("status", () -> Serialization.asYaml(cluster.status()));
        cluster.pods().forEach(this::describe);
        Operators.pods(client).forEach(this::describe);
        throw e;
      }
    }
  }

  private void loseAndRecover(TestCluster cluster) throws IOException {
    cluster.create(
        3,
        spec -> {
          spec.shards = 4;
          spec.tls = new KvClusterSpec.Tls();
        });
    cluster.awaitReady("created");
    // The user is no KvUser, because the operator would create that again.
    retry(
        cluster,
        "kv role grant reader read --prefix ada && kv user set report reader && kv put ada paid");
    retry(cluster, "kv user password report >/tmp/password");
    retry(cluster, "kv keyspace create carts --mode available");
    cluster.loadWith("");
    retry(cluster, "kv put ada milk --keyspace carts --w 3");
    String exported = retry(cluster, EXPORT);
    assertThat(Integer.parseInt(exported.lines().findFirst().orElseThrow().strip()))
        .isGreaterThan(TestCluster.expectedRecords());
    assertThat(retry(cluster, "kv digest")).contains("equal");
    String oldId = cluster.status().clusterId;

    loseDisks(cluster);
    JsonNode plan =
        Serialization.unmarshal(
            retry(
                cluster,
                "kv recover --json --timeout 1m >/tmp/plan 2>/tmp/said && cat /tmp/plan || ! cat /tmp/plan /tmp/said"),
            JsonNode.class);
    print("plan", plan::toString);
    assertThat(plan.path("lost")).map(JsonNode::asText).containsExactlyInAnyOrderElementsOf(LOST);
    assertThat(confirm(cluster, "0".repeat(16))).contains("PLAN_CHANGED");
    assertThat(cluster.status().clusterId).isEqualTo(oldId);
    Pod survivor = client.pods().inNamespace(NAMESPACE).withName(SURVIVOR).require();
    assertThat(survivor.getStatus().getContainerStatuses().getFirst().getRestartCount()).isZero();

    assertThat(confirm(cluster, plan.path("plan_id").asText())).contains("has a new id");
    await(cluster, "whole again", _ -> cluster.is("Ready"));
    assertThat(cluster.is("Recovered")).isTrue();
    assertThat(cluster.status().clusterId).isEqualTo(plan.path("new_cluster_id").asText());
    assertThat(cluster.status().members).hasSize(3).allMatch(member -> member.replicas >= 4);
    assertThat(retry(cluster, EXPORT)).isEqualTo(exported);
    assertThat(retry(cluster, "kv digest")).contains("equal");
    assertThat(retry(cluster, "kv get ada --keyspace carts --r 3")).contains("milk");
    assertThat(
            retry(
                cluster,
                "unset RINGHOLD_CERT RINGHOLD_CERT_KEY; RINGHOLD_PASSWORD=$(cat /tmp/password) kv get ada --user report"))
        .contains("paid");
  }

  private void loseDisks(TestCluster cluster) {
    List<String> old = cluster.pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    LOST.forEach(name ->
        client.persistentVolumeClaims().inNamespace(NAMESPACE).withName("data-" + name).delete());
    LOST.forEach(
        name -> client.pods().inNamespace(NAMESPACE).withName(name).withGracePeriod(1).delete());
    await(
        cluster,
        "two members run on empty disks, and the operator only advises",
        status ->
            String.valueOf(status.message).contains("spec.recover.planId")
                && cluster.pods().stream()
                        .filter(pod -> !old.contains(pod.getMetadata().getUid()))
                        .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                        .filter(container -> Boolean.TRUE.equals(container.getStarted()))
                        .count()
                    == LOST.size());
  }

  /// Returns the message with which the recovery has ended.
  private String confirm(TestCluster cluster, String planId) {
    cluster
        .resource()
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"spec\": {\"recover\": {\"planId\": \"%s\"}}}".formatted(planId));
    await(
        cluster,
        "the result of the plan " + planId,
        status ->
            status.recovery instanceof RecoveryStatus now
                && now.planId.equals(planId)
                && (now.state == RecoveryState.Refused || now.state == RecoveryState.Recovered));
    return cluster.status().recovery instanceof RecoveryStatus ended ? ended.message : "";
  }

  private void await(TestCluster cluster, String what, Predicate<KvClusterStatus> reached) {
    cluster.await(
        what,
        Duration.ofMinutes(4),
        status -> {
          if (printed.add(String.valueOf(status.message))) {
            System.out.println("e2e: the operator says: " + status.message);
          }
          return reached.test(status);
        });
  }

  /// Runs a command in the survivor's pod, whose `/tmp` outlives the restart of its container.
  private static String retry(TestCluster cluster, String command) {
    return Awaitility.await(command)
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsMatching(failure -> {
          System.out.println("e2e: failed: " + failure.getMessage());
          return true;
        })
        .until(() -> cluster.in(SURVIVOR, command), _ -> true);
  }

  private void describe(Pod pod) {
    String name = pod.getMetadata().getName();
    var logs = client.pods().inNamespace(pod.getMetadata().getNamespace()).withName(name);
    print(name, () -> Serialization.asJson(pod.getStatus()));
    print(name + " before its restart", () -> logs.terminated().tailingLines(30).getLog());
    print(name, () -> logs.tailingLines(100).getLog());
  }

  private static void print(String label, Supplier<String> text) {
    try {
      text.get().lines().forEach(line -> System.out.printf("e2e: %s: %s%n", label, line));
    } catch (KubernetesClientException e) {
      System.out.printf("e2e: %s: not available (%d)%n", label, e.getCode());
    }
  }
}
