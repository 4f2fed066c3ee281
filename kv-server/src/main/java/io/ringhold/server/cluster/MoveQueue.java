package io.ringhold.server.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The open and recently ended replica moves of the cluster, and their concurrency and rate limits.
///
/// @param open the moves that have not ended, in the order in which they are planned to begin
/// @param ended the last moves that have ended, newest first
/// @param paused if true, no move begins, and none goes further than copying
/// @param atOnce how many moves may run at the same time, or [#AUTOMATIC]
/// @param bytesPerSecond the limit on what each node sends to others; 0 means no limit
public record MoveQueue(
    List<Move> open, List<Move> ended, boolean paused, int atOnce, long bytesPerSecond) {
  private static final int ENDED_KEPT = 64;

  /// The value of `atOnce`, also in the admin API, that lets the limit grow with the cluster.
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

  /// Returns the queue with one move updated. A move that has ended goes from `open` to `ended`.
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
