package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.Map;

/// How far the changes of one shard have been read. The reader keeps it; replicas keep nothing for
/// a reader. A pass reads the changed keys in their order, page by page.
///
/// @param read the changes of each replica up to its mark have been read
/// @param pass the replicas that have answered for each page of the running pass, with their marks
///   at its beginning. It is empty between two passes
/// @param nextKey the key with which the running pass goes on
public record ChangePosition(Map<Actor, Mark> read, Map<Actor, Mark> pass, Bytes nextKey) {
  /// A state of one replica: the sequence number of its store, and the time of its node.
  public record Mark(long sequence, long atMs) {
    /// The mark of a replica that was never read, so that all its keys count as changed.
    public static final Mark NONE = new Mark(0, 0);
  }

  static ChangePosition betweenPasses(Map<Actor, Mark> read) {
    return new ChangePosition(read, Map.of(), Bytes.EMPTY);
  }
}
