package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringhold.client.ClusterState;
import io.ringhold.client.KvException;
import io.ringhold.client.Move;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.nemesis.FaultWaiter.GaveUp;
import io.ringhold.verify.nemesis.FaultWaiter.NotYet;
import io.ringhold.verify.nemesis.FaultWaiter.On;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultWaiterTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<String> told = new ArrayList<>();
  private final Map<Long, Runnable> atSecond = new HashMap<>();
  private Duration now = Duration.ZERO;
  private final FaultWaiter waiter = new FaultWaiter(() -> now.toNanos(), this::pass, told::add);

  private void pass(Duration time) {
    now = now.plus(time);
    atSecond.getOrDefault(now.toSeconds(), () -> {}).run();
  }

  private GaveUp waitInVain(On on) {
    return catchThrowableOfType(
        GaveUp.class,
        () -> waiter.until("the removal of a", on, SECOND, () -> new NotYet<>("it has shard 3")));
  }

  @Test
  void theClusterHasNinetySecondsAfterAllWasHealed() {
    atSecond.put(40L, waiter::faultsEnded);
    GaveUp gaveUp = waitInVain(On.CLUSTER);
    assertThat(gaveUp)
        .hasMessage(
            "waited 130 s in vain for the removal of a, the last 90 s with all other faults healed: it has shard 3");
    assertThat(gaveUp.clusterHadItsTime()).isTrue();
    assertThat(told)
        .startsWith(
            "waiting for the removal of a since 30 s: it has shard 3",
            "waiting for the removal of a since 40 s: it has shard 3");
  }

  @Test
  void aWaitThatBeginsLaterHasAllItsTime() {
    waiter.faultsEnded();
    pass(Duration.ofSeconds(80));
    assertThat(waitInVain(On.CLUSTER)).hasMessageStartingWith("waited 90 s");
  }

  @Test
  void amidOtherFaultsTheClusterIsNotToBlame() {
    assertThat(waitInVain(On.CLUSTER).clusterHadItsTime()).isFalse();
    assertThat(now).isEqualTo(FaultWaiter.AMID_FAULTS);
  }

  @Test
  void norForAWaitOnAnotherFault() {
    waiter.faultsEnded();
    assertThat(waitInVain(On.ANOTHER_FAULT).clusterHadItsTime()).isFalse();
  }

  @Test
  void norWhenTheRunIsEndedEarly() {
    waiter.faultsEnded();
    waiter.beginShutdown();
    assertThat(waitInVain(On.CLUSTER).clusterHadItsTime()).isFalse();
    assertThat(now).isEqualTo(FaultWaiter.SHUTDOWN_GRACE);
  }

  @Test
  void aFaultThatHasNoVictimYetIsCalledOffWhenAllIsHealed(@TempDir Path root) throws Exception {
    atSecond.put(5L, waiter::faultsEnded);
    try (var cluster = new ProcessCluster(root, 3, 1);
        var client = cluster.client()) {
      assertThatThrownBy(
              () -> new RetryingAdmin(client.admin(), client.admin(), waiter).pick(Optional::empty))
          .isInstanceOf(InterruptedException.class);
    }
    assertThat(now.toSeconds()).isEqualTo(5);
  }

  @Test
  void aNodeWhoseWipeFailedCanStillLeaveAndOneThatLeftIsNobodysVictim(@TempDir Path root)
      throws Exception {
    try (var cluster = new ProcessCluster(root, 3, 1);
        var client = cluster.client()) {
      var victims = new VictimPicker(cluster, client);
      var node = cluster.node(0);
      try (var wipe = victims.of(node).orElseThrow()) {
        assertThat(victims.of(node)).isEmpty();
        wipe.lose();
      }
      new RetryingAdmin(client.admin(), client.admin(), waiter).claim(victims, node).close();
      assertThat(now).isZero();
      assertThat(victims.of(cluster.variant("no member", node, _ -> {}))).isEmpty();
    }
  }

  @Test
  void anObstacleNamesTheRefusalOrTheNotesOfTheOpenMoves() {
    var planned = new Move(8, 1, "a", "d", Move.Phase.PLANNED, "", "drain", 0, 0, 0, 0);
    var swapping =
        new Move(7, 0, "a", "d", Move.Phase.SWAPPING, "d is behind", "drain", 0, 0, 0, 0);
    List<String> abc = List.of("a", "b", "c");
    var state =
        new ClusterState(
            "verify",
            "id",
            1,
            1,
            3,
            List.of(),
            List.of(new ClusterState.Placed(0, abc)),
            abc,
            "a",
            List.of(),
            List.of(planned, swapping),
            false,
            1,
            0);
    assertThat(WaitReasons.node(state, "a"))
        .endsWith(
            "has shards [0] and a vote in the meta group; 2 open: move 7 of shard 0 from a to d is SWAPPING (d is behind); move 8 of shard 1 from a to d is PLANNED");
    assertThat(
            WaitReasons.refusal(
                new KvException(
                    KvException.Kind.REFUSED, "NOT_DRAINED", "a has 3", Map.of(), null)))
        .contains("NOT_DRAINED", "a has 3");
  }
}
