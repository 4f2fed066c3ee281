package io.ringhold.operator.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Kills each operator shortly after it has first written the cluster's status. The time counts
/// from there because a ready operator still has to get the lease and load its classes. On a slow
/// machine, operators that are killed at a fixed age never take a step.
final class OperatorKills {
  private static final Duration TIME_TO_ACT = Duration.ofSeconds(3);

  private final TestCluster cluster;
  private String leader = "";
  private String statusAtElection = "";
  private @Nullable Instant firstWrite;
  private int count;

  OperatorKills(TestCluster cluster) {
    this.cluster = cluster;
  }

  int count() {
    return count;
  }

  void killIfDue() {
    String holder = Operators.lease(cluster.client).getSpec().getHolderIdentity();
    Operators.pods(cluster.client).stream()
        .filter(pod -> pod.getMetadata().getName().equals(holder))
        .forEach(this::follow);
  }

  private void follow(Pod pod) {
    String status = Serialization.asJson(cluster.status());
    if (!leader.equals(pod.getMetadata().getName())) {
      leader = pod.getMetadata().getName();
      statusAtElection = status;
      firstWrite = null;
    } else if (firstWrite == null && !status.equals(statusAtElection)) {
      firstWrite = Instant.now();
      report(pod, firstWrite);
    } else if (firstWrite != null && firstWrite.plus(TIME_TO_ACT).isBefore(Instant.now())) {
      cluster.client.resource(pod).withGracePeriod(0).delete();
      count++;
    }
  }

  private static void report(Pod pod, Instant firstWrite) {
    pod.getStatus().getConditions().stream()
        .filter(c -> c.getType().equals("Ready") && c.getStatus().equals("True"))
        .map(c -> Duration.between(Instant.parse(c.getLastTransitionTime()), firstWrite))
        .forEach(delay ->
            System.out.printf(
                "e2e: an operator wrote %d s after it was ready%n", delay.toSeconds()));
  }
}
