package io.ringhold.operator.plan;

import io.ringhold.operator.objects.KubeView.Expansion;
import io.ringhold.operator.objects.KubeView.NodeLabel;
import io.ringhold.operator.objects.VolumeSpec;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The storage classes of a [World], and their driver. As in a cloud, a volume grows in two steps
/// that take time: first the device, then the file system.
final class StorageDriver {
  static final String DEFAULT_CLASS = "standard";

  /// The driver's own label, which ties a volume to its machine. Its value is no machine's name.
  private static final String NODE_LABEL = "openebs.io/nodeid";

  private final World world;
  final Set<String> classes = new HashSet<>(Set.of(DEFAULT_CLASS, "fast"));

  /// Classes that exist, but whose claims never get a volume.
  final Set<String> exhausted = new HashSet<>();

  boolean canGrow = true;
  int roundsToGrow = 3;
  long largestBytes = Long.MAX_VALUE;

  /// Above this size the driver fails with a final error that is not "infeasible".
  long quotaBytes = Long.MAX_VALUE;

  /// The disks whose device grows, but whose file system fails to.
  final Set<World.Disk> failingFileSystems = new HashSet<>();

  /// Whether a file system grows only when a new pod mounts it.
  boolean needsRestart;

  StorageDriver(World world) {
    this.world = world;
  }

  boolean provisions(String storageClass) {
    return classes.contains(storageClass) && !exhausted.contains(storageClass);
  }

  @Nullable NodeLabel labelOf(@Nullable String machine) {
    return machine == null ? null : new NodeLabel(NODE_LABEL, "id-" + machine);
  }

  Map<String, String> labels(String machine) {
    return Map.of(NODE_LABEL, "id-" + machine);
  }

  void grow() {
    world.disks.forEach((ordinal, disk) -> {
      if (disk.requestedBytes <= disk.bytes
          || disk.requestedBytes > Math.min(largestBytes, quotaBytes)) {
        return;
      }
      if (disk.deviceGrownAt == null) {
        disk.deviceGrownAt = ++disk.roundsGrown >= roundsToGrow ? world.now : null;
      } else if (world.pods.get(ordinal) instanceof World.Running pod
          && pod.machine != null
          && !failingFileSystems.contains(disk)
          && (!needsRestart || !pod.createdAt.isBefore(disk.deviceGrownAt))) {
        disk.bytes = disk.requestedBytes;
        disk.deviceGrownAt = null;
        disk.roundsGrown = 0;
      }
    });
  }

  Expansion expansion(World.Disk disk) {
    if (!canGrow && disk.requestedBytes < VolumeSpec.of(world.cluster.getSpec().storage).bytes()) {
      return new Expansion.Unsupported();
    }
    if (disk.requestedBytes > largestBytes) {
      return new Expansion.Infeasible("too large for this disk type");
    }
    if (disk.requestedBytes > quotaBytes) {
      return new Expansion.Possible("quota exceeded");
    }
    if (disk.deviceGrownAt != null && failingFileSystems.contains(disk)) {
      return new Expansion.FileSystemFailing("resize2fs failed");
    }
    return disk.deviceGrownAt == null
        ? new Expansion.Possible("")
        : new Expansion.FileSystemPending(disk.deviceGrownAt);
  }
}
