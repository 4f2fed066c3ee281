package io.ringhold.server.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The open and recently ended replica moves of the cluster, and their concurrency and rate limits.
///
/// @param open in the order in which they begin
/// @param ended the last ones, newest first
/// @param paused none begins, and none goes further than copying
/// @param atOnce how many may run at the same time, or [#AUTOMATIC]
/// @param bytesPerSecond that each node sends to others; 0 = no limit
public record MoveQueue(
    List<Move> open, List<Move> ended, boolean paused, int atOnce, long bytesPerSecond) {
  private static final int ENDED_KEPT = 64;

  /// The number of moves grows with the cluster: see [MoveLimits]. The admin API has the same
  /// value.
  public static final int AUTOMATIC = Integer.MAX_VALUE;

  public static final MoveQueue NONE =
      new MoveQueue(List.of(), List.of(), false, MoveLimits.PER_NODE, 64 << 20);

  public MoveQueue {
    open = List.copyOf(open);
    ended = List.copyOf(ended);
  }

  public boolean isAutomatic() {
    return atOnce == AUTOMATIC;
  }

  /// The open moves of a shard.
  public Stream<Move> of(int shard) {
    return open.stream().filter(move -> move.shard() == shard);
  }

  MoveQueue withOpen(List<Move> next) {
    return new MoveQueue(next, ended, paused, atOnce, bytesPerSecond);
  }

  MoveQueue withPaused(boolean now) {
    return new MoveQueue(open, ended, now, atOnce, bytesPerSecond);
  }

  MoveQueue limited(int newAtOnce, long newBytesPerSecond) {
    return new MoveQueue(open, ended, paused, newAtOnce, newBytesPerSecond);
  }

  /// The same moves with one of them changed; one that has ended goes over to the others that have.
  MoveQueue with(Move changed) {
    List<Move> stillOpen =
        open.stream()
            .map(move -> move.id() == changed.id() ? changed : move)
            .filter(Move::isOpen)
            .toList();
    if (changed.isOpen()) {
      return withOpen(stillOpen);
    }
    List<Move> over = new ArrayList<>(List.of(changed));
    over.addAll(ended.subList(0, Math.min(ended.size(), ENDED_KEPT - 1)));
    return new MoveQueue(stillOpen, over, paused, atOnce, bytesPerSecond);
  }
}
