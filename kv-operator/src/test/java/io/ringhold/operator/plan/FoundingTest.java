package io.ringhold.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.ringhold.operator.objects.StatefulSets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FoundingTest {
  private static final String SET = "StatefulSetorders";

  private final World world = new World(3);
  private final Run run = new Run(world);

  private void lookUntilTheSetExists() {
    for (int look = 0; look < 20 && !world.objects.containsKey(SET); look++) {
      run.looks(1);
    }
    assertThat(world.objects).containsKey(SET);
  }

  private void requireNoPermission() {
    for (int look = 0; look < 20; look++) {
      run.looks(1);
      assertThat(world.permitsFounding()).isFalse();
    }
  }

  private void loseAllDisks() {
    world.disks.clear();
    world.pods.clear();
  }

  private void provideClaim() {
    var template = StatefulSets.of(world.cluster, 3, 3).getSpec().getVolumeClaimTemplates();
    var disk = new World.Disk(world.uid(), template.getFirst());
    disk.provided = true;
    disk.machine = "m0";
    world.disks.put(0, disk);
  }

  private ConfigMap clusterInfo() {
    return (ConfigMap) Objects.requireNonNull(world.objects.get(World.CLUSTER_INFO));
  }

  @Test
  void thePermissionComesBeforeThePodsAndGoesWhenTheClusterHasAnId() {
    world.machinesChurn = true;
    lookUntilTheSetExists();
    assertThat(world.permitsFounding()).isTrue();
    run.converge();
    assertThat(clusterInfo().getData()).containsOnlyKeys("zones", "cluster-id");
  }

  /// Each bit stands for one thing that is deleted, and all four together leave only the Services.
  static IntStream deletions() {
    return IntStream.range(1, 16);
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void nothingThatIsDeletedBringsThePermissionBack(int deleted) {
    run.converge();
    List<Runnable> deletions =
        List.of(
            () -> world.objects.remove(World.CLUSTER_INFO),
            () -> world.cluster.setStatus(null),
            this::loseAllDisks,
            () -> {
              world.objects.remove(SET);
              world.pods.clear();
            });
    IntStream.range(0, deletions.size())
        .filter(bit -> (deleted >> bit & 1) == 1)
        .forEach(bit -> deletions.get(bit).run());
    requireNoPermission();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aResourceThatTakesOverTheClaimsOfAClusterGetsNoPermission(boolean areReplaced) {
    run.converge();
    if (areReplaced) {
      loseAllDisks();
      run.looks(6);
    }
    world.createAgain();
    world.blind = true;
    requireNoPermission();
    assertThat(world.cluster.getStatus().message).contains("delete the KvCluster and its volume");
  }

  /// The negative control: the annotations of the claims are what withholds the permission.
  @Test
  void claimsThatNoClusterHasUsedDoNotKeepANewResourceFromFounding() {
    world.brokenVersion = "1";
    run.looks(12);
    assertThat(world.disks).hasSize(3);
    world.createAgain();
    world.brokenVersion = "";
    run.converge();
    assertThat(world.isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewResourceWaitsForClaimsThatAreBeingDeletedAndThenFounds(boolean areTerminating) {
    run.converge();
    world.createAgain();
    for (World.Disk disk : world.disks.values()) {
      disk.terminating = areTerminating;
      disk.ownedBySet = !areTerminating;
    }
    requireNoPermission();
    loseAllDisks();
    lookUntilTheSetExists();
    assertThat(world.permitsFounding()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void onAClaimThatAPersonHasMadeOnlyAPersonGivesThePermission(int looksBefore) {
    run.looks(looksBefore);
    assertThat(world.permitsFounding()).isEqualTo(looksBefore > 0);
    provideClaim();
    requireNoPermission();
    assertThat(world.isWhole()).isFalse();
    assertThat(world.cluster.getStatus().message)
        .contains("orders-0 -c kv-server -- kv-server init");

    world.hasRunInit = true;
    run.converge();
    assertThat(world.isWhole()).isTrue();
  }
}
