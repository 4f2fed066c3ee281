package io.ringhold.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Volumes grow as they do in a cloud: slowly, in two steps, and sometimes not at all.
final class VolumeExpansionTest {
  private static final long GIB = 1L << 30;

  private final World world = new World(3);
  private final Run run = new Run(world);

  @BeforeEach
  void askForMore() {
    run.converge();
    world.cluster.getSpec().storage.size = new Quantity("4Gi");
  }

  @Test
  void aSlowExpansionIsNoFailure() {
    world.driver.roundsToGrow = 40;
    run.converge(() -> assertThat(run.condition("Degraded").getStatus()).isEqualTo("False"));
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 4 * GIB);
    assertThat(run.taken).isEmpty();
  }

  @Test
  void aFileSystemThatGrowsOnlyAtAMountGetsOneRestart() {
    world.driver.needsRestart = true;
    run.converge();
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 4 * GIB);
    assertThat(run.taken).hasSize(3).hasOnlyElementsOfType(Action.EvictPod.class);
    assertThat(world.violations).isEmpty();
  }

  @Test
  void noMemberRestartsForItsVolumeWhileAShardIsNotWholeAndOtherStepsGoOn() {
    world.driver.needsRestart = true;
    world.damaged.add(world.member("orders-1").storeId());
    run.looks(80);
    assertThat(run.taken).isEmpty();
    world.cluster.getSpec().replicas = 4;
    run.looks(10);
    assertThat(world.pods).hasSize(4);
  }

  @Test
  void aSizeThatTheDriverRefusesIsAskedOfOneVolumeAndCanBeLowered() {
    world.driver.largestBytes = 2 * GIB;
    run.looks(20);
    assertThat(run.condition("Degraded").getReason()).isEqualTo("ExpansionFailed");
    assertThat(world.cluster.getStatus().message).contains("data-orders-0", "too large");
    assertThat(world.disks.values()).filteredOn(disk -> disk.requestedBytes > GIB).hasSize(1);

    world.cluster.getSpec().storage.size = new Quantity("2Gi");
    run.converge();
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 2 * GIB);
    assertThat(run.taken).isEmpty();
  }

  @Test
  void aSizeCanBeLoweredAfterAnErrorThatTheDriverRetries() {
    world.driver.quotaBytes = 2 * GIB;
    run.looks(20);
    assertThat(world.cluster.getStatus().message).contains("data-orders-0", "quota exceeded");

    world.cluster.getSpec().storage.size = new Quantity("2Gi");
    run.converge();
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 2 * GIB);
    assertThat(run.taken).isEmpty();
  }

  @Test
  void aFailingFileSystemRestartsNoMemberAndLetsNoOtherVolumeGrow() {
    world.driver.failingFileSystems.add(world.disks.get(0));
    run.looks(80);
    assertThat(run.taken).isEmpty();
    assertThat(world.disks.values()).filteredOn(disk -> disk.requestedBytes > GIB).hasSize(1);
    assertThat(run.condition("Degraded").getReason()).isEqualTo("ExpansionFailed");
    assertThat(world.cluster.getStatus().message).contains("data-orders-0", "resize2fs");

    world.driver.failingFileSystems.clear();
    run.converge();
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 4 * GIB);
  }

  @Test
  void aNewSizeIsAskedOnlyOfTheVolumeThatFails() {
    world.driver.failingFileSystems.add(world.disks.get(1));
    run.looks(20);
    world.cluster.getSpec().storage.size = new Quantity("8Gi");
    run.looks(20);
    assertThat(world.disks.values())
        .extracting(disk -> disk.requestedBytes)
        .containsExactly(4 * GIB, 8 * GIB, GIB);
  }

  @Test
  void aFailingFileSystemIsStillReportedWithTheOldSize() {
    world.driver.failingFileSystems.add(world.disks.get(0));
    run.looks(5);
    world.cluster.getSpec().storage.size = new Quantity("1Gi");
    run.looks(20);
    assertThat(run.condition("Degraded").getReason()).isEqualTo("ExpansionFailed");
  }

  @Test
  void aRolloutSparesAMemberWithAFailingFileSystemUntilItsDiskIsReplaced() {
    world.driver.failingFileSystems.add(world.disks.get(0));
    run.looks(10);
    world.cluster.getSpec().version = "2";
    run.looks(80);
    assertThat(run.taken)
        .map(action -> ((Action.EvictPod) action).name())
        .containsExactlyInAnyOrder("orders-1", "orders-2");
    assertThat(run.condition("Degraded").getReason()).isEqualTo("ExpansionFailed");

    world.cluster.getSpec().replaceDisks = List.of(world.member("orders-0").storeId());
    run.converge();
    assertThat(world.disks.values()).allMatch(disk -> disk.bytes == 4 * GIB);
    assertThat(world.violations).isEmpty();
  }

  @Test
  void aRefusedExpansionIsCancelledWithoutANewDisk() {
    world.driver.largestBytes = 2 * GIB;
    world.disks.values().forEach(disk -> disk.bytes += 4096); // drivers round sizes up
    run.looks(20);
    world.cluster.getSpec().storage.size = new Quantity("1Gi");
    run.converge();
    assertThat(run.taken).isEmpty();
  }
}
