package io.ringhold.server.shard;

import com.google.common.primitives.Longs;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.RecordedKeyspaces.Recording;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// A shard's recent changes for watches and backups, recorded only while a reader asks (ADR 19).
///
/// Each change is a row in the shard's own store, under its version. So the history survives
/// restarts, moves and splits with the data. Versions have no gaps, so a missing row always shows.
/// A reader of one keyspace may pass missing rows only where [RecordedKeyspaces] proves that they
/// are not of that keyspace.
public final class ChangeHistory {
  private static final int PAGE_CHANGES_MAX = 4_000;
  private static final int PAGE_BYTES_MAX = 256 * 1024;

  /// The most bytes of replaced values that one log entry records, as it can delete gigabytes.
  private static final int OLD_BYTES_PER_ENTRY = 8 << 20;

  /// History is dropped in steps of 1/8 of its age or size limit. Smaller ones add compactions.
  private static final int SPANS = 8;

  private static final int SPAN_BYTES = 4 * Long.BYTES;
  private static final Command.KeepHistory NEVER_ASKED = new Command.KeepHistory(0, 0, 0, 0);

  /// The changes that a reader follows.
  public record Source(int shard, Arc arc, boolean oldValues, KeyFilter filter) {
    public Source(int shard, Arc arc, boolean oldValues) {
      this(shard, arc, oldValues, KeyFilter.ALL);
    }

    public Source covering(Collection<KeyRange> ranges) {
      return new Source(shard, arc, oldValues, filter.covering(ranges));
    }

    public Query after(OptionalLong version, boolean waits) {
      return new Query(this, version, waits, 0, false, 0);
    }
  }

  /// A request for a page of changes, with the fields of `ReadHistoryRequest` in admin.proto.
  public record Query(
      Source source,
      OptionalLong afterVersion,
      boolean waits,
      long recordMs,
      boolean advancesTime,
      long archivedAtMs) {}

  /// The maximum age and size of a shard's change history.
  public record Bounds(long ageMs, long bytes) {}

  /// @param version the version of the last change that was examined
  /// @param completeAtMs no later change has a write time before this
  public record Page(
      long afterVersion,
      List<ChangeEvent> changes,
      long version,
      long completeAtMs,
      boolean more) {}

  /// The times and the transaction with which a batch is recorded.
  ///
  /// @param nowMs the shard's own time
  /// @param writtenAtMs the write time. It differs only in a shard that has seen transactions (ADR
  ///   36)
  /// @param completeAtMs neither this nor a later change has a write time before this
  /// @param transaction the transaction's id, or empty for any other write
  record Stamp(long nowMs, long writtenAtMs, long completeAtMs, String transaction) {}

  /// Changes that are dropped together.
  private record Span(long firstAtMs, long lastAtMs, long lastVersion, long bytes) {}

  private final Deque<Span> spans = new ArrayDeque<>();
  private final RecordedKeyspaces keyspaces = new RecordedKeyspaces();
  private volatile Command.KeepHistory asked = NEVER_ASKED;
  private volatile long droppedVersion;
  private long bytes;
  private long oldBytesInEntry;

  /// Returns the history's age and size limits, and until when it must record all keyspaces.
  public Command.KeepHistory asked() {
    return asked;
  }

  /// Returns until when recording was requested for this keyspace alone, or for all if it is empty;
  /// 0 if never. With `oldValues`, it is the time for also recording the replaced values.
  public long askedUntilMs(OptionalInt keyspace, boolean oldValues) {
    if (keyspace.isEmpty()) {
      return oldValues ? asked.oldValuesUntilMs() : asked.untilMs();
    }
    if (keyspaces.of(keyspace.getAsInt()) instanceof Recording recording) {
      return oldValues ? recording.oldValuesUntilMs() : recording.untilMs();
    }
    return 0;
  }

  /// Whether a write of the key records the value that it replaces. Any thread may ask.
  boolean wantsOldValue(Bytes key, long nowMs) {
    return nowMs < asked.oldValuesUntilMs()
        || (!keyspaces.isEmpty()
            && keyspaces.of(StorageKeys.keyspace(key)) instanceof Recording recording
            && nowMs < recording.oldValuesUntilMs());
  }

  boolean hasReadersAt(long nowMs) {
    return nowMs < asked.untilMs() || keyspaces.anyLastsBeyond(nowMs);
  }

  RecordedKeyspaces keyspaces() {
    return keyspaces;
  }

  void keep(int keyspace, Command.KeepHistory more, long lastVersion) {
    keyspaces.keep(keyspace, more, lastVersion);
    keep(new Command.KeepHistory(0, 0, more.ageMsMax(), more.bytesMax()));
  }

  void keep(Command.KeepHistory more) {
    Command.KeepHistory before = asked;
    asked =
        new Command.KeepHistory(
            Math.max(before.untilMs(), more.untilMs()),
            Math.max(before.oldValuesUntilMs(), more.oldValuesUntilMs()),
            more.ageMsMax(),
            more.bytesMax());
  }

  /// Writes a batch, and its history rows while recording is on. Returns the batch's first version.
  long write(Shard store, WriteBatch batch, Predicate<Bytes> isLeased, Stamp stamp) {
    long nowMs = stamp.nowMs();
    boolean recordsAll = nowMs < asked.untilMs();
    if ((!recordsAll && keyspaces.isEmpty()) || batch.size() == 0) {
      return store.write(batch);
    }
    WriteBatch rows = new WriteBatch();
    Map<Bytes, Optional<Bytes>> inBatch = new HashMap<>();
    var versions = new AtomicLong(store.lastSequence());
    batch.forEach((key, value, expiresAtMs) -> {
      long version = versions.incrementAndGet();
      Recording recording = keyspaces.isEmpty() ? null : keyspaces.of(StorageKeys.keyspace(key));
      if (!recordsAll && recording == null) {
        return;
      }
      boolean knowsOld = wantsOldValue(key, nowMs) && oldBytesInEntry < OLD_BYTES_PER_ENTRY;
      Optional<Bytes> old =
          knowsOld ? inBatch.put(key, Optional.ofNullable(value)) : Optional.empty();
      if (old == null) {
        old = Optional.ofNullable(Versioned.living(store.get(key), nowMs)).map(Versioned::value);
      }
      oldBytesInEntry += old.map(Bytes::length).orElse(0);
      var change =
          new ChangeEvent(
              key,
              value,
              version,
              stamp.writtenAtMs(),
              expiresAtMs,
              isLeased.test(key),
              knowsOld,
              old.orElse(null),
              stamp.transaction());
      rows.put(key(version), row(change, stamp));
    });
    if (rows.size() > 0) {
      count(new Span(nowMs, nowMs, store.lastSequence() + batch.size(), rows.bytes()));
    }
    return store.write(batch, rows);
  }

  /// Writes internal entries, such as transaction rows. Together they take one version, whose
  /// history row has an empty key and is hidden from readers.
  void note(Shard store, WriteBatch notes, Stamp stamp) {
    long nowMs = stamp.nowMs();
    if (nowMs < asked.untilMs()) {
      long version = store.lastSequence() + 1;
      var nothing =
          new ChangeEvent(
              Bytes.EMPTY, null, version, nowMs, Versioned.NEVER, false, true, null, "");
      Bytes row = row(nothing, stamp);
      notes.put(key(version), row);
      count(new Span(nowMs, nowMs, version, row.length()));
    }
    var _ = store.write(new WriteBatch().delete(StorageKeys.TRANSACTIONS), notes);
  }

  /// Encodes a history row. It appends the lower bound of later changes' times, if that differs.
  private static Bytes row(ChangeEvent change, Stamp stamp) {
    return stamp.completeAtMs() == change.writtenAtMs()
        ? change.encode()
        : change.encode().concat(Bytes.wrap(Longs.toByteArray(stamp.completeAtMs())));
  }

  private void count(Span added) {
    bytes += added.bytes();
    Span last = spans.peekLast();
    if (last == null
        || last.bytes() >= asked.bytesMax() / SPANS
        || added.lastAtMs() - last.firstAtMs() >= asked.ageMsMax() / SPANS) {
      spans.add(added);
    } else {
      spans.removeLast();
      spans.add(
          new Span(
              last.firstAtMs(),
              added.lastAtMs(),
              added.lastVersion(),
              last.bytes() + added.bytes()));
    }
  }

  /// Drops the changes beyond the age or size limit. Compactions remove their rows later.
  void endEntry(long nowMs) {
    oldBytesInEntry = 0;
    keyspaces.expire(nowMs);
    while (spans.peek() instanceof Span oldest
        && (bytes - oldest.bytes() > asked.bytesMax()
            || nowMs - oldest.lastAtMs() > asked.ageMsMax())) {
      spans.remove();
      bytes -= oldest.bytes();
      droppedVersion = oldest.lastVersion();
    }
  }

  /// Returns a page of changes after a version; empty if one may be dropped or was never recorded.
  ///
  /// @param completeAtMs no change after the snapshot is dated earlier; read it before the snapshot
  public Optional<Page> read(
      Snapshot snapshot, Source source, long afterVersion, long completeAtMs) {
    if (afterVersion < Math.min(droppedVersion, snapshot.sequence())) {
      return Optional.empty();
    }
    long skipsFrom = recordedAfter(source.filter().keyspace());
    List<ChangeEvent> changes = new ArrayList<>();
    long version = afterVersion;
    try (Cursor rows =
        snapshot.scan(new KeyRange(key(afterVersion + 1), null), Direction.FORWARD)) {
      long bytesRead = 0;
      for (int rowsRead = 0; version < snapshot.sequence() && rows.next(); rowsRead++) {
        if (version < skipsFrom && !rows.key().equals(key(version + 1))) {
          return Optional.empty();
        }
        Bytes row = rows.value();
        ByteBuffer in = ByteBuffer.wrap(row.array());
        ChangeEvent change = ChangeEvent.decode(in);
        if (bytesRead >= PAGE_BYTES_MAX || rowsRead >= PAGE_CHANGES_MAX) {
          long boundMs = in.hasRemaining() ? in.getLong() : change.writtenAtMs();
          return Optional.of(new Page(afterVersion, changes, version, boundMs, true));
        }
        bytesRead += row.length();
        if (change.key().length() > 0
            && source.filter().passes(change.key())
            && StorageKeys.isIn(source.arc(), change.key())) {
          change = source.oldValues() ? change : change.withoutOld();
          changes.add(change);
        }
        version = change.version();
      }
    }
    return version < Math.min(skipsFrom, snapshot.sequence())
        ? Optional.empty()
        : Optional.of(new Page(afterVersion, changes, snapshot.sequence(), completeAtMs, false));
  }

  /// Returns the version at which the keyspace's own recording began, or `Long.MAX_VALUE` if none.
  private long recordedAfter(OptionalInt keyspace) {
    return keyspace.isPresent() && keyspaces.of(keyspace.getAsInt()) instanceof Recording recording
        ? recording.afterVersion()
        : Long.MAX_VALUE;
  }

  private static Bytes key(long version) {
    return StorageKeys.HISTORY.concat(Bytes.wrap(Longs.toByteArray(version)));
  }

  /// Returns the key of the oldest history row that is still needed.
  Bytes firstKey() {
    return key(droppedVersion + 1);
  }

  boolean isEmpty() {
    return spans.isEmpty();
  }

  boolean wasAskedFor() {
    return !asked.equals(NEVER_ASKED);
  }

  int encodedBytes() {
    return 5 * Long.BYTES + Integer.BYTES + spans.size() * SPAN_BYTES;
  }

  void encode(ByteBuffer out) {
    LogEntryCodec.putLimits(asked, out);
    out.putLong(droppedVersion).putInt(spans.size());
    spans.forEach(span ->
        out.putLong(span.firstAtMs())
            .putLong(span.lastAtMs())
            .putLong(span.lastVersion())
            .putLong(span.bytes()));
  }

  static ChangeHistory decode(ByteBuffer in) {
    ChangeHistory history = new ChangeHistory();
    history.asked = LogEntryCodec.getLimits(in);
    history.droppedVersion = in.getLong();
    for (int left = in.getInt(); left > 0; left--) {
      history.spans.add(new Span(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
      history.bytes += history.spans.getLast().bytes();
    }
    return history;
  }
}
