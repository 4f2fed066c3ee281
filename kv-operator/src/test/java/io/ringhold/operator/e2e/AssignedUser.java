package io.ringhold.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/// The pods run as OpenShift would run them: as a user that the image does not know, in group 0.
final class AssignedUser {
  /// From `deploy/e2e`.
  private static final long USER = 1000620000;

  private AssignedUser() {}

  static void require(TestCluster cluster) {
    for (List<Pod> pods : List.of(cluster.pods(), Operators.pods(cluster.client))) {
      assertThat(pods)
          .isNotEmpty()
          .allMatch(pod -> pod.getSpec().getSecurityContext().getRunAsUser() == null);
    }
    String member = TestCluster.NAME + "-0";
    assertThat(cluster.in(member, "stat -c %u:%g /proc/1/status /data/ringhold").lines())
        .containsExactly(USER + ":0", USER + ":0");
    assertThat(cluster.in(member, "cat /etc/passwd")).doesNotContain(Long.toString(USER));
    // A JVM that cannot read its cache starts without a word, only more slowly.
    assertThat(cluster.in(member, "cat /proc/1/maps")).contains("server.aot");
    cluster.in(member, "JDK_JAVA_OPTIONS=-XX:AOTMode=on kv status");
  }
}
