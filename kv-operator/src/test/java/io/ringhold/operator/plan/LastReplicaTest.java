package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.operator.observe.KvView.State;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A complete replica of each AVAILABLE shard remains, though new ones fill far more slowly than
/// disks can be exchanged.
@Tag("slow")
final class LastReplicaTest {
  private final World world = new World(3);
  private final Run run = new Run(world);

  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "2, false", "2, true", "1, false"})
  void allDisksAreReplacedAtOnce(int n, boolean oldServers) {
    List<String> before = found(n, oldServers);
    world.cluster.getSpec().replaceDisks = before;
    assertReplaced(before);
  }

  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "1, false"})
  void allClaimsAreDeleted(int n, boolean oldServers) {
    List<String> before = found(n, oldServers);
    world.deleteClaims();
    assertReplaced(before);
  }

  /// Its volume may have been set back on purpose, and would be erased.
  @Test
  void aMemberInMaintenanceKeepsADiskThatAsksForItsPlace() {
    found(3, false);
    String old = world.member("orders-0").storeId();
    world.cluster.getSpec().maintenance = List.of("orders-0");
    run.looks(20);
    world.disks.firstEntry().getValue().storeId = null;
    run.looks(20);
    assertThat(world.member("orders-0").storeId()).isEqualTo(old);

    world.cluster.getSpec().maintenance = List.of();
    run.looks(20);
    assertThat(world.member("orders-0").storeId()).isNotEqualTo(old);
  }

  @Test
  void shardsDoNotMoveBackToADiskThatWasEmptiedAndThrownAway() {
    List<String> before = found(1, false);
    world.deleteClaims();
    for (int look = 0; look < 200; look++) {
      var seen = world.seen();
      if (Planner.next(seen).action() instanceof Action.EndMaintenance(var name, _)) {
        assertThat(Planner.known(seen).member(name).orElseThrow().answers()).as(name).isTrue();
      }
      run.looks(1);
    }
    assertReplaced(before);
  }

  @ParameterizedTest
  @CsvSource({"true, MAINTENANCE", "false, ACTIVE"})
  void onlyAMemberWithoutItsDiskStaysInMaintenance(boolean diskIsLost, State silentOne) {
    found(1, false);
    world.cluster.getSpec().failover.afterSeconds = 3_600;
    world.cluster.getSpec().maintenance = List.of("orders-0", "orders-1");
    run.looks(20);
    if (diskIsLost) {
      world.machines.remove(world.disks.firstEntry().getValue().machine);
    } else {
      world.pods.firstEntry().getValue().startsIn = 1_000;
    }
    world.kubernetes();
    world.cluster.getSpec().maintenance = List.of();
    run.looks(10);
    assertThat(world.member("orders-0").state()).isEqualTo(silentOne);
    assertThat(world.member("orders-1").state()).isEqualTo(State.ACTIVE);
  }

  @Test
  void oldServersCannotEmptyADiskSoItStays() {
    List<String> before = found(1, true);
    world.cluster.getSpec().replaceDisks = before;
    run.looks(40);
    assertKept(before, "kv keyspace quorums");
  }

  @Test
  void aDiskThatIsNotToBeReplacedAfterAllServesAgain() {
    List<String> before = found(1, false);
    world.cluster.getSpec().replaceDisks = before;
    run.looks(4);
    world.cluster.getSpec().replaceDisks = List.of();
    run.converge();
    assertThat(stores()).isEqualTo(before);
    assertThat(world.members).allMatch(member -> member.state() == State.ACTIVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostMachineWithTheOnlyReplicaIsLeftToAPerson(boolean oldServers) {
    List<String> before = found(1, oldServers);
    world.machines.remove(machineOf(1));
    run.looks(40);
    assertKept(before, "kv node replace orders-1 --force");
  }

  @Test
  void withoutItsOnlyReplicaTheClusterIsNotAvailableAndCanGrow() {
    found(1, false);
    world.pods.remove(1);
    world.cordoned.add(machineOf(1));
    world.cluster.getSpec().replicas = 4;
    run.looks(5);
    assertThat(world.pods).hasSize(4);
    assertThat(world.cluster.getStatus().conditions)
        .anyMatch(one -> one.getType().equals("Available") && one.getStatus().equals("False"));
  }

  @Test
  void aNewDiskDoesNotGetThePlaceOfTheOnlyReplica() {
    List<String> before = found(1, true);
    requireNonNull(world.disks.get(1)).storeId = null;
    run.looks(40);
    assertKept(before, "kv node replace orders-1 --force");
  }

  @Test
  void aLostMemberWithTheOnlyReplicaIsNotScaledAway() {
    world.cluster.getSpec().replicas = 4;
    List<String> before = found(1, true);
    world.cluster.getSpec().failover.afterSeconds = 100_000;
    world.machines.remove(machineOf(1));
    world.cluster.getSpec().replicas = 3;
    run.looks(40);
    assertKept(before, "--force");
  }

  @Test
  void aDrainedMemberIsNotRemovedWhileItsReplicasMove() {
    world.cluster.getSpec().replicas = 4;
    found(3, false);
    world.cluster.getSpec().replicas = 3;
    String last = world.member("orders-3").storeId();
    for (int look = 0; look < 40 && world.carts.isOn(last); look++) {
      assertThat(Planner.next(world.seen()).action()).isNotInstanceOf(Action.RemoveMember.class);
      run.looks(1);
    }
    run.converge();
    assertThat(stores()).hasSize(3);
  }

  /// That the world sees it when a planner does what it must not.
  @Test
  void aLastReplicaThatIsThrownAwayIsMissed() {
    world.cluster.getSpec().replaceDisks = found(1, false);
    world.apply(new Action.DeleteVolume("data-orders-0", requireNonNull(world.disks.get(0)).uid));
    world.pods.remove(0);
    world.kubernetes();
    assertThat(world.violations).singleElement().asString().contains("last complete replica");
  }

  private List<String> found(int n, boolean oldServers) {
    world.carts.n = n;
    world.carts.hasOldServers = oldServers;
    world.carts.roundsToFill = 20;
    run.converge();
    return stores();
  }

  private void assertReplaced(List<String> before) {
    run.converge();
    assertThat(world.violations).isEmpty();
    assertThat(stores()).hasSize(3).doesNotContainAnyElementsOf(before);
    assertThat(world.members).noneMatch(member -> member.state() == State.MAINTENANCE);
  }

  private void assertKept(List<String> before, String advice) {
    assertThat(world.violations).isEmpty();
    assertThat(stores()).isEqualTo(before);
    assertThat(world.cluster.getStatus().message).contains("keyspace carts", advice);
  }

  private String machineOf(int ordinal) {
    return requireNonNull(requireNonNull(world.disks.get(ordinal)).machine);
  }

  private List<String> stores() {
    return world.members.stream().filter(world::belongs).map(World.Store::storeId).toList();
  }
}
