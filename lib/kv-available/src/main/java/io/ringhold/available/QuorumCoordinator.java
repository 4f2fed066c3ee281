package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.Optional;
import java.util.function.Consumer;

/// Coordinates the quorum reads and writes of one AVAILABLE shard, on any node. It keeps nothing on
/// disk. Each request is answered once.
public final class QuorumCoordinator {
  private final HintedHandoff hints;
  private ReplicaSetClient group;
  private long repairs;

  public QuorumCoordinator(
      ConflictPolicy policy, ReplicaSet set, ReplicaTransport peers, HintedHandoff hints) {
    this.group = new ReplicaSetClient(policy, set, peers);
    this.hints = hints;
  }

  public void write(Bytes key, Change change, Quorums quorums, long nowMs, Consumer<Outcome> then) {
    new QuorumWrite(group, hints, key, change, quorums.w(), nowMs, then).begin();
  }

  public void read(Bytes key, Quorums quorums, Consumer<Outcome> then) {
    new QuorumRead(group, key, quorums.r(), () -> repairs++, then).begin();
  }

  /// Reads one page of a scan in the range's order. The result is empty if fewer than R replicas
  /// answer. A scan does no read repair.
  public void scan(Request.GetRange page, Quorums quorums, Consumer<Optional<Reply.Page>> then) {
    new QuorumScan(group, page, quorums.r(), then).begin();
  }

  /// Returns a page without keys, whose position is the present.
  ///
  /// @param allKeys whether all keys count as changed in the first pass from that position
  public void beginChanges(boolean allKeys, Quorums quorums, Consumer<ChangePage> then) {
    new QuorumChanges(group, quorums, then).begin(allKeys);
  }

  /// Reads the next page of the keys that have changed since a position, with their values.
  public void changes(ChangePosition position, Quorums quorums, Consumer<ChangePage> then) {
    new QuorumChanges(group, quorums, then).read(position);
  }

  /// Returns how many read repairs this coordinator has sent to stale replicas.
  public long repairs() {
    return repairs;
  }

  /// Tries to deliver the writes that replicas have missed (hints), and drops those that are stale.
  public void handOff(long nowMs) {
    hints.handOff(group, nowMs);
  }

  public void adopt(ReplicaSet set) {
    if (set.epoch() > group.set().epoch()) {
      group = new ReplicaSetClient(group.policy(), set, group.peers());
    }
  }
}
