package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// AVAILABLE data outlives the disks that it was written to.
final class AvailableE2E {
  /// Each page of anti-entropy counts 16 KiB, and a new disk fetches tens of thousands. So it fills
  /// for half a minute, while the few STRONG keys move at once.
  private static final long BYTES_PER_SECOND = 16 << 20;

  private static final String EXPORT = "export --keyspace packages 2>/dev/null";

  @Test
  void allDisksAreReplacedAtOnceUnderAvailableData() throws Exception {
    try (var client = new KubernetesClientBuilder().build();
        var cluster = new TestCluster(client, "ringhold-available")) {
      cluster.create(3, spec -> spec.rebalance.bytesPerSecond = BYTES_PER_SECOND);
      cluster.awaitReady("created");
      AssignedUser.require(cluster);
      cluster.kv("keyspace create packages --mode available");
      cluster.kv("put ada strong");
      cluster.loadWith("--keyspace packages");
      assertThat(Integer.parseInt(cluster.kv(EXPORT + " | wc -l").strip()))
          .isGreaterThanOrEqualTo(TestCluster.expectedRecords());
      String exported = cluster.kv(EXPORT + " | sha256sum");
      cluster.awaitReady("loaded");

      List<String> disks =
          cluster.status().members.stream().map(member -> requireNonNull(member.storeId)).toList();
      assertThat(disks).hasSize(3);
      cluster.edit(c -> c.getSpec().replaceDisks = disks);
      Set<String> said = new HashSet<>();
      cluster.await(
          "all disks in spec.replaceDisks, until each member has another",
          status -> {
            said.add(String.valueOf(status.message));
            return status.members.size() == 3
                && status.members.stream()
                    .allMatch(member -> member.storeId != null && !disks.contains(member.storeId));
          });
      cluster.awaitReady("and until it is whole again");

      assertThat(cluster.kv(EXPORT + " | sha256sum")).isEqualTo(exported);
      assertThat(cluster.kv("get ada")).contains("strong");
      assertThat(said)
          .as("a disk has waited for AVAILABLE replicas alone, or the test shows nothing")
          .anyMatch(message -> message.contains("of keyspace packages still fetch their data"));
    }
  }
}
