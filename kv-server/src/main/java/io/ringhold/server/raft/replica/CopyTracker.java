package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.ReplicaCopy;
import io.ringhold.server.transfer.TransferProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps the progress of the copies that this node fetches, and estimates when each ends.
final class CopyTracker {
  /// A failed shard download stays in the status for this long, which covers the pause to a retry.
  static final Duration FAILURE_LISTED = Duration.ofSeconds(5);

  private final LongSupplier nanos;
  private final Map<Integer, Attempt> attempts = new TreeMap<>();

  CopyTracker(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized Attempt begin(int shard, String source) {
    dropGivenUp();
    var attempt =
        new Attempt(shard, source, attempts.get(shard) instanceof Attempt last ? last.failure : "");
    attempts.put(shard, attempt);
    return attempt;
  }

  synchronized List<ReplicaCopy> copies() {
    dropGivenUp();
    return attempts.values().stream().map(Attempt::report).toList();
  }

  private void dropGivenUp() {
    long now = nanos.getAsLong();
    attempts
        .values()
        .removeIf(
            one -> one.failedAtNanos instanceof Long at && now - at > FAILURE_LISTED.toNanos());
  }

  /// One attempt to copy a shard. The tracker's lock guards its fields.
  final class Attempt implements TransferProgress, AutoCloseable {
    private final int shard;
    private final String source;
    private String failure;
    private @Nullable Long failedAtNanos;
    private long beganAtNanos;
    private long reused;
    private long done;
    private long total;

    private Attempt(int shard, String source, String earlierFailure) {
      this.shard = shard;
      this.source = source;
      this.failure = earlierFailure;
    }

    @Override
    public void at(long bytesDone, long bytesTotal) {
      synchronized (CopyTracker.this) {
        if (total == 0) {
          reused = bytesDone;
          beganAtNanos = nanos.getAsLong();
        }
        done = bytesDone;
        total = bytesTotal;
      }
    }

    void failed(String why) {
      synchronized (CopyTracker.this) {
        failure = why;
        failedAtNanos = nanos.getAsLong();
      }
    }

    private ReplicaCopy report() {
      Duration eta = null;
      if (done > reused && failedAtNanos == null) {
        double nanosPerByte = (double) (nanos.getAsLong() - beganAtNanos) / (done - reused);
        eta = Duration.ofNanos(Math.round(nanosPerByte * (total - done)));
      }
      return new ReplicaCopy(shard, source, done, total, reused, eta, failure);
    }

    @Override
    public void close() {
      synchronized (CopyTracker.this) {
        if (failedAtNanos == null) {
          attempts.remove(shard, this);
        }
      }
    }
  }
}
