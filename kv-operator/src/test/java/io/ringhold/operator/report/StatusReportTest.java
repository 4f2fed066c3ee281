package io.ringhold.operator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.VolumeSpec;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.ReplicationCheck;
import io.ringhold.operator.plan.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StatusReportTest {
  private static final long GIB = 1L << 30;

  private final KvCluster cluster = new KvCluster();

  private KvClusterStatus report(KubeView.Volume... volumes) {
    return report(new KvView.Unknown("nobody was asked"), volumes);
  }

  private KvClusterStatus report(KvView kv, KubeView.Volume... volumes) {
    var kube =
        new KubeView(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(volumes),
            List.of(),
            true,
            KubeView.Tls.NONE);
    var seen = new ObservedState(Instant.EPOCH, cluster, kube, kv);
    var operation = new Operation(Operation.Type.Unknown, "", "AwaitAnswer", "waits");
    return StatusReport.of(seen, operation, null);
  }

  private static KubeView.Volume volume(long requestedBytes, long capacityBytes) {
    return new KubeView.Volume(
        0,
        "data",
        "uid",
        false,
        false,
        false,
        null,
        null,
        new VolumeSpec(requestedBytes, null),
        null,
        capacityBytes,
        new KubeView.Expansion.Possible(""),
        false,
        false,
        false,
        Set.of());
  }

  @ParameterizedTest
  @CsvSource({
    "10737418240, 10Gi",
    "1610612736, 1536Mi",
    "10000000000, 9765625Ki",
    "1073741825, 1073741825",
    "1125899906842624, 1Pi"
  })
  void aSizeIsWrittenAsKubernetesWritesIt(long bytes, String written) {
    assertThat(report(volume(bytes, bytes)).volumeSize).hasToString(written);
  }

  @Test
  void theSmallestVolumeCountsByWhatItHasNotByWhatItWasAskedToBe() {
    assertThat(report().volumeSize).isNull();
    assertThat(report(volume(3 * GIB, 0)).volumeSize).hasToString("3Gi");
    assertThat(report(volume(3 * GIB, 3 * GIB), volume(3 * GIB, 2 * GIB)).volumeSize)
        .hasToString("2Gi");
  }

  /// Or an idle cluster would be written at each look.
  @Test
  void whatComesBackFromTheApiServerIsTheSameAgain() {
    KvClusterStatus first = report(volume(GIB, GIB));
    String written = Serialization.asJson(first);
    cluster.setStatus(Serialization.unmarshal(written, KvClusterStatus.class));
    assertThat(Serialization.asJson(report(volume(GIB, GIB)))).isEqualTo(written);
  }

  @ParameterizedTest
  @CsvSource({
    "0.9.0, 0.10.0",
    "0.1.9, 0.1.10",
    "0.10.0, 1.0.0",
    "0.10.0-SNAPSHOT, 0.10.0",
    "'', 0.1.0",
    "dev, 0.1.0"
  })
  void theVersionIsTheOldestThatAMemberRuns(String older, String newer) {
    assertThat(report(running(older, newer)).version).isEqualTo(older);
    assertThat(report(running(newer, older)).version).isEqualTo(older);
  }

  private static KvView running(String... versions) {
    List<KvView.Member> members =
        Stream.of(versions)
            .map(v ->
                new KvView.Member(
                    "on-" + v, v, KvView.State.ACTIVE, "", v, true, true, 0, 0, false, null))
            .toList();
    return new KvView.Known(
        "id",
        1,
        1,
        new ReplicationCheck.NotNeeded(),
        "",
        KvView.Level.WHOLE,
        members,
        List.of(),
        List.of(),
        0,
        0,
        false,
        0,
        true,
        0,
        List.of());
  }
}
