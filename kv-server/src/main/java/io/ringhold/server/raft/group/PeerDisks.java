package io.ringhold.server.raft.group;

import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.shard.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Remembers the free disk space of the nodes that share shards with this one, for [VoterDisks].
public final class PeerDisks {
  /// A peer counts as down after this many missed polls in a row, so one miss refuses no writes.
  static final int MISSES_UNTIL_SILENT = 3;

  private final String self;
  private final Map<String, DiskRoom> full = new ConcurrentHashMap<>();
  private final Map<String, Integer> misses = new ConcurrentHashMap<>();
  private volatile Map<Integer, List<String>> voters = Map.of();
  private volatile VoterDisks known;

  public PeerDisks(String self) {
    this.self = self;
    this.known = new VoterDisks(self, Map.of(), Map.of(), Set.of());
  }

  /// Stores the voters' peer ids of each shard held here, and forgets all nodes except `peers`.
  void keepOnly(Set<String> peers, Map<Integer, List<String>> votersByShard) {
    voters = votersByShard;
    full.keySet().retainAll(peers);
    misses.keySet().retainAll(peers);
    publish();
  }

  /// Records the disk space that a peer reported in a poll. `room` is null if it did not answer.
  void note(String peer, @Nullable DiskRoom room) {
    if (room != null) {
      misses.remove(peer);
      full.compute(peer, (_, _) -> room.refused().isEmpty() ? null : room);
    } else if (misses.merge(peer, 1, Integer::sum) >= MISSES_UNTIL_SILENT) {
      // Nothing is written to the disk of a silent node, so it needs no protection.
      full.remove(peer);
    }
    publish();
  }

  private synchronized void publish() {
    Set<String> silent =
        misses.entrySet().stream()
            .filter(peer -> peer.getValue() >= MISSES_UNTIL_SILENT)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    known = new VoterDisks(self, voters, Map.copyOf(full), silent);
  }

  /// Returns a refusal if a voter that a majority depends on lacks disk space for this kind of
  /// write, and otherwise null; see [VoterDisks]. Never blocks.
  public @Nullable Refusal refusal(int shard, DiskUse use) {
    return known.refusal(shard, use);
  }

  /// Whether a peer has reported that its disk has no room for new data.
  public boolean isFull(String peer) {
    return full.get(peer) instanceof DiskRoom room && room.refused().contains(DiskUse.GROWS);
  }

  /// Whether some shard would lack a majority of live voters with disk space without this node.
  public boolean needsThisNode() {
    return known.needsSelf();
  }
}
