package io.ringhold.server.cluster;

import io.ringhold.server.cluster.NextMoveStep.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Decides which shard is split because of its size. Rebuilding a replica copies the whole shard,
/// so a shard must stay small enough for that.
///
/// @param bytes the size of each shard; empty while it is unknown, or while the shard has keys that
///   a split gave away, which would make it look too large again and again
/// @param max the size above which a shard is split
public record SizeSplitPolicy(List<OptionalLong> bytes, long max) {
  /// The size in bytes above which a shard is split if all disks are large (ADR 14).
  public static final long MAX = 64L << 30;

  /// The smallest disk should hold this many times the size limit of a shard: room for the shard,
  /// for a copy of it, for a split, and for the log and the compactions meanwhile.
  private static final int DISK_PER_SHARD = 4;

  /// Returns the lowest size limit that [#onDisks] can choose. A split cannot be undone and slows
  /// the writes, so small disks must not lead to ever more shards.
  public static long lowest(long max) {
    return max / 4;
  }

  /// @param groups each shard's Raft group, in shard order; its leader reports the shard's size
  public static SizeSplitPolicy of(List<Group> groups, long max) {
    return new SizeSplitPolicy(
        groups.stream()
            .map(group -> group instanceof Group.Led led ? led.bytes() : OptionalLong.empty())
            .toList(),
        max);
  }

  /// Returns this policy with its limit lowered to a quarter of the smallest disk, but not below
  /// [#lowest], as a shard may move to any disk.
  ///
  /// @param diskBytes the size of each node's disk; a 0 means unknown, and is ignored
  public SizeSplitPolicy onDisks(Collection<Long> diskBytes) {
    long smallest = diskBytes.stream().filter(one -> one > 0).reduce(Long.MAX_VALUE, Math::min);
    return new SizeSplitPolicy(bytes, Math.clamp(smallest / DISK_PER_SHARD, lowest(max), max));
  }

  /// Returns the nodes whose disks limit the shard size: not draining ones, which get no shards.
  public static List<Member> nodesThatCount(ClusterState state) {
    return state.belonging().filter(member -> member.state() != Member.State.DRAINING).toList();
  }

  /// Whether some shard exceeds the lowest size limit, so that disk sizes decide on its split.
  public boolean dependsOnDisks() {
    return IntStream.range(0, bytes.size()).anyMatch(shard -> bytesOf(shard) > lowest(max));
  }

  /// Returns the document that begins to split the largest shard that is too large, can be made
  /// smaller and is fit. Empty if there is none, a size is unknown, or other work must end first.
  ///
  /// @param isFit whether all replicas of a shard are up to date, so that none has to copy the new
  ///   shard later, and each of their disks has [#roomToSplit]
  public Optional<ClusterState> split(ClusterState state, IntPredicate isFit) {
    return state.moves().paused() || !areKnown()
        ? Optional.empty()
        : IntStream.range(0, state.shards())
            .boxed()
            .filter(shard -> isTooLarge(shard) && isDivisible(state, shard) && isFit.test(shard))
            .max(Comparator.comparingLong(this::bytesOf))
            .map(shard -> AdminCommands.on(state, 0).split(shard))
            .flatMap(decision ->
                decision instanceof ClusterDecision.Accepted(var next)
                    ? Optional.of(next)
                    : Optional.empty());
  }

  /// Returns the free space that a disk needs for a split. A compaction writes the keys that one
  /// half keeps before the other half releases the same tables.
  public long roomToSplit(int shard) {
    return bytesOf(shard) / 2;
  }

  private boolean areKnown() {
    return bytes.stream().allMatch(OptionalLong::isPresent);
  }

  private long bytesOf(int shard) {
    return bytes.get(shard).orElse(0);
  }

  private boolean isTooLarge(int shard) {
    return bytesOf(shard) > max;
  }

  /// Whether the shard has at most twice the data that its share of the hash ring explains. More is
  /// put down to keys with one `{tag}`, which no split separates. This rule also keeps the number
  /// of shards below four times what the data needs.
  private boolean isDivisible(ClusterState state, int shard) {
    long all = IntStream.range(0, bytes.size()).mapToLong(this::bytesOf).sum();
    return bytesOf(shard) <= 2 * all * state.sharding().arcOf(shard).share();
  }

  /// Returns why a shard is going to be split, or an empty text if it is not.
  public String why(ClusterState state, int shard) {
    if (state.isSplitting(shard)) {
      return "it is being split";
    }
    return isTooLarge(shard) && areKnown() && isDivisible(state, shard)
        ? "it has %s, and will be split because that is more than %s, when nothing else changes and its disks have %s free"
            .formatted(gib(bytesOf(shard)), gib(max), gib(roomToSplit(shard)))
        : "";
  }

  /// Returns advice about the shards that are too large and will not be split.
  public List<String> advice(ClusterState state) {
    List<String> advice = new ArrayList<>();
    for (int shard = 0; shard < state.shards() && areKnown(); shard++) {
      if (isTooLarge(shard) && !isDivisible(state, shard)) {
        advice.add(
            "use more than one {tag} for the keys of shard %d: it has %s, and splitting it does not help, because most of its keys have the same one"
                .formatted(shard, gib(bytesOf(shard))));
      }
    }
    return advice;
  }

  private static String gib(long some) {
    return "%.1f GiB".formatted((double) some / (1 << 30));
  }
}
