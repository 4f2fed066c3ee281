package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.CacheProbe;
import io.ringhold.storage.LiveKey;
import io.ringhold.storage.LiveKeyCache;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.entry.Entry;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Looks up the keys and ranges that commands check.
///
/// A key can be on the disk only, and a small command can name a range with millions of deleted
/// keys, or a thousand large values. Other threads read those beforehand, so the thread that
/// applies the log finds them cached. That changes no outcome.
public final class KeyLookups {
  /// The leader prefetches even cached keys if a command checks more than this many. Up to that,
  /// reading them takes only some tens of milliseconds, even with the largest values.
  private static final int KEYS_WITHOUT_PREFETCH_MAX = 32;

  /// A prefetch stops reading values after this many bytes, as one log entry may not read more.
  private static final int PREFETCHED_VALUE_BYTES_MAX = 8 << 20;

  private final Shard store;
  private final ChangeHistory history;
  private final LiveKeyCache cache;

  /// A second cache, for counting live keys as of the latest possible time. While clocks differ,
  /// each range is counted at two times, and in one cache the counts would replace each other.
  private final LiveKeyCache cacheAtLatest;

  KeyLookups(Shard store, ChangeHistory history) {
    this.history = history;
    this.store = store;
    this.cache = store.newLiveKeyCache();
    this.cacheAtLatest = store.newLiveKeyCache();
  }

  /// Whether an operation needs its key looked up. Only an unconditional put does not.
  static boolean isNeededBy(Operation operation) {
    return !(operation instanceof Operation.Put)
        || !(operation.condition() instanceof Condition.None);
  }

  /// Whether the lookups include a range, or need the versions of over 32 keys. That can take long
  /// even without the disk, so the leader should prefetch them all.
  public static boolean areMany(List<Lookup> lookups) {
    int versions = 0;
    for (Lookup lookup : lookups) {
      if (!(lookup instanceof Lookup.Key key)
          || (key.needsVersion() && ++versions > KEYS_WITHOUT_PREFETCH_MAX)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the keys and ranges that applying the commands is expected to read.
  public List<Lookup> of(List<Command> commands) {
    List<Lookup> lookups = new ArrayList<>();
    for (Command command : commands) {
      switch (command) {
        case Command.Write write -> add(write, lookups);
        case Command.Queued queued -> add(queued.write(), lookups);
        case Command.Transact(TxnLogCommand.Register(var attempt, var key)) ->
            lookups.add(row(IdempotencyRows.nameOfTransaction(key, attempt.anchor())));
        case Command.Transact step when step.work() instanceof Txn work ->
            add(work, step.step() instanceof TxnLogCommand.Prepare, lookups);
        default -> {}
      }
    }
    return lookups;
  }

  private static Lookup row(Bytes name) {
    return new Lookup.Key(name, false, true);
  }

  private void add(Command.Write write, List<Lookup> lookups) {
    for (Bytes name : IdempotencyRows.names(write)) {
      lookups.add(row(name));
    }
    for (Operation operation : write.operations()) {
      boolean editsValue =
          operation instanceof Operation.Edit edit
              && !(edit.rewrite() instanceof ReadModifyWrite.Value);
      addWritten(operation.key(), isNeededBy(operation), editsValue, lookups);
    }
  }

  private void add(Txn work, boolean prepares, List<Lookup> lookups) {
    List<TxnCondition.IfCount> ranges = work.ranges();
    if (!ranges.isEmpty()) {
      lookups.add(new Lookup.Ranges(ranges));
    }
    for (TxnCondition condition : work.conditions()) {
      lookups.add(new Lookup.Key(condition.key(), true, condition instanceof TxnCondition.IfValue));
    }
    for (TxnWrite write : work.writes()) {
      // Each intent of a prepare notes when the value of its key expires.
      boolean needsVersion = prepares || !(write instanceof TxnWrite.Put);
      boolean editsValue = write instanceof TxnWrite.Increment || write instanceof TxnWrite.SetTtl;
      addWritten(write.key(), needsVersion, editsValue, lookups);
    }
    work.reads().forEach(key -> lookups.add(new Lookup.Key(key, false, true)));
  }

  private void addWritten(
      Bytes key, boolean needsVersion, boolean editsValue, List<Lookup> lookups) {
    boolean needsValue = editsValue || history.wantsOldValue(key, store.applied().timestampMs());
    if (needsVersion || needsValue) {
      lookups.add(new Lookup.Key(key, needsVersion, needsValue));
    }
  }

  /// Returns the lookups that miss the caches. It reads no file, but may take long for a range.
  public List<Lookup> misses(List<Lookup> lookups, long nowMs) {
    List<Lookup> misses = new ArrayList<>();
    for (Lookup lookup : lookups) {
      Runnable read =
          switch (lookup) {
            case Lookup.Key one -> () -> store.get(one.key().array(), new Entry());
            case Lookup.Ranges _ -> () -> prefetcher(nowMs, nowMs, () -> true).accept(lookup);
          };
      if (CacheProbe.misses(read)) {
        misses.add(lookup);
      }
    }
    return misses;
  }

  /// Returns a function that brings lookups into the caches. Any number of threads may call it, and
  /// it may take long. It reads no more values than one log entry can use.
  ///
  /// @param earliestMs the time that the commands' log entry will have, or a little less
  /// @param latestMs the latest that the true time can be then, if clocks differ
  /// @param goesOn is polled every few milliseconds, and stops the prefetch when false
  public Consumer<Lookup> prefetcher(long earliestMs, long latestMs, BooleanSupplier goesOn) {
    long nowMs = Math.max(earliestMs, store.applied().timestampMs());
    var valueBytes = new AtomicLong();
    return lookup -> {
      switch (lookup) {
        case Lookup.Key _ when !goesOn.getAsBoolean() -> {}
        case Lookup.Key(var key, var needsVersion, var needsValue) -> {
          if (needsValue
              && valueBytes.get() < PREFETCHED_VALUE_BYTES_MAX
              && store.get(key) instanceof Versioned found) {
            valueBytes.addAndGet(found.value().length());
          }
          if (needsVersion) {
            cache.prefetch(key, nowMs);
          }
        }
        case Lookup.Ranges(var ranges) -> {
          for (TxnCondition.IfCount is : ranges) {
            cache.prefetch(is.range(), is.count() + 1, nowMs, goesOn);
            if (latestMs > nowMs) {
              cacheAtLatest.prefetch(is.range(), is.count() + 1, latestMs, goesOn);
            }
          }
        }
      }
    };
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

  /// Returns the value that an edit starts from, or null if the key is absent. For an edit that
  /// only overwrites the value, it has the version and expiry but no bytes, which saves a read.
  @Nullable Versioned inputOf(ReadModifyWrite rewrite, @Nullable LiveKey current) {
    if (current == null) {
      return null;
    }
    return rewrite instanceof ReadModifyWrite.Value
        ? new Versioned(Bytes.EMPTY, current.version(), current.expiresAtMs())
        : store.get(current.key());
  }
}
