package io.ringhold.storage;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.MergingCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.manifest.LevelCursor;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.memtable.Memtable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The memtables and tables that make up a shard at one moment. Whoever retains a view can read it
/// for as long as it likes: memtables only grow at sequences the reader does not look at, and the
/// tables of a held version stay on disk.
///
/// @param sealed oldest first
record ReadView(Memtable active, List<Memtable> sealed, Version version) {

  boolean tryRetain() {
    return version.tryRetain();
  }

  void release() {
    version.release();
  }

  /// Points `found` at the key's newest version, which may be a delete, and returns whether there
  /// is one. Memtable entries with a sequence above `sequenceMax` are ignored.
  boolean get(byte[] key, long sequenceMax, Entry found) throws IOException {
    if (active.get(key, sequenceMax, found)) {
      return true;
    }
    for (int i = sealed.size() - 1; i >= 0; i--) {
      if (sealed.get(i).get(key, sequenceMax, found)) {
        return true;
      }
    }
    return version.get(key, found);
  }

  EntryCursor cursor(Span span, long sequenceMax, LevelCursor.Opener opener) throws IOException {
    if (span.isEmpty()) {
      return EntryCursor.nothing();
    }
    var sources = memtableCursors(span, sequenceMax);
    version.addCursors(span, opener, sources);
    return MergingCursor.of(sources, span.way());
  }

  EntryCursor memtableCursor(Span span, long sequenceMax) {
    return MergingCursor.of(memtableCursors(span, sequenceMax), span.way());
  }

  private List<EntryCursor> memtableCursors(Span span, long sequenceMax) {
    var sources = new ArrayList<EntryCursor>();
    for (var memtable : sealed) {
      sources.add(memtable.cursor(span, sequenceMax));
    }
    if (active.bytes() > 0) {
      sources.add(active.cursor(span, sequenceMax));
    }
    return sources;
  }

  long memtableBytes() {
    long sum = active.bytes();
    for (Memtable memtable : sealed) {
      sum += memtable.bytes();
    }
    return sum;
  }

  ReadView afterRotation() {
    var older = new ArrayList<>(sealed);
    older.add(active);
    return new ReadView(new Memtable(), List.copyOf(older), version);
  }

  ReadView afterFlush(Version next) {
    // Copied, because a sublist would keep the flushed memtable in memory.
    return new ReadView(active, List.copyOf(sealed.subList(1, sealed.size())), next);
  }

  ReadView afterCompaction(Version next) {
    return new ReadView(active, sealed, next);
  }
}
