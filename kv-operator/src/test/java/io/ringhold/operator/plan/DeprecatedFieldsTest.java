package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.objects.StatefulSets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A KvCluster that is written with the deprecated names.
final class DeprecatedFieldsTest {
  private final Run run = new Run(new World(3));
  private final KvClusterSpec spec = run.world.cluster.getSpec();

  private KvClusterStatus status() {
    return run.world.cluster.getStatus();
  }

  private Condition condition(String type) {
    return status().conditions.stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "'{after: 1h30m}', PT1H30M",
    "'{after: 45s500ms, afterSeconds: 600}', PT45.5S",
    "'{after: 10m, afterSeconds: 90}', PT90S",
    "'{}', PT10M",
    "'{after: 999999999999999h}', PT2147483647S"
  })
  void aLostMachineIsWaitedFor(String failover, Duration wait) {
    spec.failover = Serialization.unmarshal("---\n" + failover, KvClusterSpec.Failover.class);
    var member = new KvClusterStatus.LostMember();
    member.lostTime = Instant.EPOCH.toString();
    assertThat(MemberLoss.waitedForUntil(run.world.seen(), member))
        .isEqualTo(Instant.EPOCH.plus(wait));
  }

  @Test
  void aRolloutIsStuckAfterReadyTimeoutAlsoIfAnOlderOperatorBeganIt() {
    run.converge();
    run.world.cordoned.addAll(run.world.machines);
    spec.version = "2";
    run.looks(12);
    assertThat(condition("Progressing").getReason()).isEqualTo("Rollout");
    assertThat(status().phase).isEqualTo("Changing");
    var operation = requireNonNull(status().operation);
    String began = operation.startTime;
    operation.startTime = "";
    operation.stepTime = "";

    spec.rollout.readyTimeout = "30s";
    run.looks(1);

    assertThat(condition("Progressing").getReason()).isEqualTo("RolloutStuck");
    assertThat(requireNonNull(status().operation).startTime).isEqualTo(began);
  }

  @Test
  void eachNewRestartAtRestartsAllMembers() {
    run.converge();
    for (String text : List.of("now", "again")) {
      run.taken.clear();
      spec.restartAt = text;
      run.converge();
      assertThat(run.taken.stream().distinct()).hasSize(3);
    }
    assertThat(status().phase).isEqualTo("Running");
    assertThat(status().members)
        .allMatch(member -> member.machine != null && member.machine.equals(member.nodeName));
  }

  /// Or a new operator would restart all members in spite of `onOperatorUpgrade: Defer`.
  @Test
  void theWishThatAnOlderOperatorNotedIsStillTheWish() {
    String noted = "0627e86db58da9bc"; // by the operator of 70cc97b6, for this spec
    assertThat(StatefulSets.isWish(run.world.cluster, noted)).isTrue();
    spec.restartTime = "2026-11-21T10:00:00Z";
    assertThat(StatefulSets.isWish(run.world.cluster, noted)).isFalse();
  }

  @Test
  void replaceIsAnsweredWithTheValueThatReplacesThatDiskAndNoLaterOne() {
    run.converge();
    run.taken.clear();
    String disk = run.world.member("orders-1").storeId();
    spec.replace = List.of("orders-1");
    run.converge();
    assertThat(run.taken).isEmpty();
    assertThat(condition("ReplaceIgnored").getStatus()).isEqualTo("True");
    assertThat(condition("ReplaceIgnored").getMessage())
        .endsWith("spec.replaceDisks: [\"" + disk + "\"]");

    spec.replaceDisks = List.of(disk);
    run.converge();
    spec.replaceDisks = List.of();
    run.converge();
    assertThat(run.world.member("orders-1").storeId()).isNotEqualTo(disk);
    assertThat(condition("ReplaceIgnored").getStatus()).isEqualTo("False");

    spec.replace = List.of("orders-7");
    run.converge();
    assertThat(condition("ReplaceIgnored").getReason()).isEqualTo("UnknownMember");

    spec.replace = List.of();
    run.converge();
    assertThat(status().conditions).extracting(Condition::getType).doesNotContain("ReplaceIgnored");
  }
}
