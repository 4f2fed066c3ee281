package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.LiveKey;
import io.ringhold.storage.LiveKeyCache;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Versioned;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnWrite;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Looks up the keys and ranges that commands check.
///
/// A small command can name a range with millions of deleted keys, or a thousand large values. The
/// leader reads those on the request's own thread before it proposes the command, so the thread
/// that applies the log finds them cached. That changes no outcome.
public final class KeyLookups {
  /// The most keys that are looked up without a prefetch. Even with the largest values, reading
  /// them takes only some tens of milliseconds.
  private static final int KEYS_WITHOUT_PREFETCH_MAX = 32;

  private final Shard store;
  private final LiveKeyCache cache;

  /// A second cache for counts at the latest possible time. While clocks differ, each range is
  /// counted at two times, and in one cache the two counts would keep replacing each other.
  private final LiveKeyCache cacheAtLatest;

  KeyLookups(Shard store) {
    this.store = store;
    this.cache = store.newLiveKeyCache();
    this.cacheAtLatest = store.newLiveKeyCache();
  }

  /// Whether an operation needs its key looked up. Only an unconditional put does not.
  static boolean isNeededBy(Operation operation) {
    return !(operation instanceof Operation.Put)
        || !(operation.condition() instanceof Condition.None);
  }

  /// Whether the command checks a range or over 32 keys, which the leader should then prefetch.
  public static boolean areManyFor(Command command) {
    return (command instanceof Command.Transact step
            && step.work() instanceof Txn work
            && !work.ranges().isEmpty())
        || (size(command) > KEYS_WITHOUT_PREFETCH_MAX
            && keys(command).count() > KEYS_WITHOUT_PREFETCH_MAX);
  }

  private static int size(Command command) {
    return switch (command) {
      case Command.Write write -> write.operations().size();
      case Command.Queued queued -> size(queued.write());
      case Command.Transact step when step.work() instanceof Txn work ->
          work.conditions().size() + work.writes().size();
      default -> 0;
    };
  }

  /// Returns the keys that a command looks up. A transaction's reads are left out, because they
  /// stop at a limit of bytes.
  private static Stream<Bytes> keys(Command command) {
    return switch (command) {
      case Command.Write write ->
          write.operations().stream().filter(KeyLookups::isNeededBy).map(Operation::key);
      case Command.Queued queued -> keys(queued.write());
      case Command.Transact(TxnLogCommand.Prepare prepare) ->
          // Each intent notes when the value of its key expires.
          Stream.concat(
              prepare.part().conditions().stream().map(TxnCondition::key),
              prepare.part().writes().stream().map(TxnWrite::key));
      case Command.Transact step when step.work() instanceof Txn work ->
          Stream.concat(
              work.conditions().stream().map(TxnCondition::key),
              work.writes().stream()
                  .filter(write -> !(write instanceof TxnWrite.Put))
                  .map(TxnWrite::key));
      default -> Stream.empty();
    };
  }

  /// Reads what applying the command will look up. Any thread may call this, and it may take long.
  ///
  /// @param earliestMs the time that the command's log entry will have, or a little less
  /// @param latestMs the latest that the true time can be then, if clocks differ
  /// @param goesOn is polled every few milliseconds, and stops the prefetch when false
  public void prefetch(Command command, long earliestMs, long latestMs, BooleanSupplier goesOn) {
    long nowMs = Math.max(earliestMs, store.applied().timestampMs());
    if (command instanceof Command.Transact step && step.work() instanceof Txn work) {
      for (TxnCondition.IfCount is : work.ranges()) {
        cache.prefetch(is.range(), is.count() + 1, nowMs, goesOn);
        if (latestMs > nowMs) {
          cacheAtLatest.prefetch(is.range(), is.count() + 1, latestMs, goesOn);
        }
      }
    }
    keys(command).takeWhile(_ -> goesOn.getAsBoolean()).forEach(key -> cache.prefetch(key, nowMs));
  }

  @Nullable LiveKey get(Bytes key, EntryTime time) {
    return cache.get(key, time.nowMs());
  }

  List<LiveKey> first(KeyRange range, int limit, EntryTime time) {
    return cache.first(range, limit, time.nowMs());
  }

  List<LiveKey> firstAtLatest(KeyRange range, int limit, EntryTime time) {
    return cacheAtLatest.first(range, limit, time.latestMs());
  }

  /// Returns the current value as an edit's input, or null. Its bytes are read only if used.
  @Nullable Versioned inputOf(ReadModifyWrite rewrite, @Nullable LiveKey current) {
    if (current == null) {
      return null;
    }
    return rewrite instanceof ReadModifyWrite.Value
        ? new Versioned(Bytes.EMPTY, current.version(), current.expiresAtMs())
        : store.get(current.key());
  }
}
