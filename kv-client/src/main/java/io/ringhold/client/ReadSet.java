package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.ring.KeyHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What one run of a [Transaction] has read, and the checks that prove it unchanged.
final class ReadSet {
  /// The keys from `from` up to, but without, `to`. An empty `to` is open.
  record Span(QualifiedKey from, ByteString to) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    static Span of(String keyspace, ScanRange range) {
      return new Span(
          new QualifiedKey(keyspace, ProtoMapper.bytes(range.from())),
          ProtoMapper.bytes(range.to()));
    }

    boolean contains(QualifiedKey qualified) {
      return qualified.keyspace().equals(from.keyspace())
          && ORDER.compare(qualified.key(), from.key()) >= 0
          && (to.isEmpty() || ORDER.compare(qualified.key(), to) < 0);
    }
  }

  /// @param queue the key in whose queue the transaction waits if the entry has changed
  private record Seen(Optional<Entry> entry, QualifiedKey queue) {}

  private record Counted(Span span, int count, QualifiedKey queue) {}

  private final TxnQueueClient queueClient;
  private final Map<QualifiedKey, Seen> keys = new LinkedHashMap<>();
  private final List<Counted> ranges = new ArrayList<>();

  ReadSet(TxnQueueClient queueClient) {
    this.queueClient = queueClient;
  }

  Set<QualifiedKey> keys() {
    return keys.keySet();
  }

  /// Returns a key's entry. Only the first read of a key asks the cluster.
  Optional<Entry> get(QualifiedKey qualified) {
    return keys.computeIfAbsent(
            qualified,
            unread -> new Seen(ProtoMapper.read(queueClient.read(unread)).entry(), unread))
        .entry();
  }

  /// Scans a range into this read set. Returns the key range that the scan has covered: all of
  /// `range`, or only as far as the last key found if the limit was reached.
  Span scan(String keyspace, ScanRange range) {
    QualifiedKey queue = Span.of(keyspace, range).from();
    if (!KeyHash.shareTag(range.from(), range.to())) {
      throw new RefusedException(
          "INVALID_RANGE",
          "a transaction can scan only within one {tag}, because other keys are spread over all shards; give the keys a common tag, and scan with a prefix such as '{jobs}/'");
    }
    try {
      queueClient.read(queue);
    } catch (RefusedException e) {
      // A start that is too long for a key has no queue. Any other refusal comes again from the
      // scan.
    }
    ScanRange known = range;
    try (Scan scan = queueClient.timer().client().scan(keyspace, range, ReadLevel.LINEARIZABLE)) {
      for (long found = 1; scan.hasNext(); found++) {
        Entry entry = scan.next();
        keys.putIfAbsent(
            new QualifiedKey(keyspace, ProtoMapper.bytes(entry.key())),
            new Seen(Optional.of(entry), queue));
        if (found == range.limit()) {
          known =
              range.reverse()
                  ? ScanRange.between(entry.key(), range.to())
                  : ScanRange.between(range.from(), ScanRange.key(entry.key()).to());
        }
      }
    }
    Span span = Span.of(keyspace, known);
    // A key counts as it was first read, because that is what the function sees and the commit
    // checks.
    long count = keys().stream().filter(one -> span.contains(one) && get(one).isPresent()).count();
    ranges.add(new Counted(span, (int) count, queue));
    return span;
  }

  /// Returns the keys whose wait queues a committed transaction leaves as a writer: the `written`
  /// keys and, unless that set is empty, the start key of each scanned range.
  Set<QualifiedKey> queuesWrittenBy(Set<QualifiedKey> written) {
    Set<QualifiedKey> queues = new HashSet<>(written);
    if (!written.isEmpty()) {
      ranges.forEach(range -> queues.add(range.queue()));
    }
    return queues;
  }

  /// Adds checks to `txn` that nothing read has changed. Returns, for each check, the key in whose
  /// wait queue the transaction lines up if that check fails.
  List<QualifiedKey> addChecksTo(Txn txn) {
    List<QualifiedKey> queues = new ArrayList<>();
    keys.forEach((qualified, seen) -> {
      byte[] key = qualified.key().toByteArray();
      seen.entry()
          .ifPresentOrElse(
              entry -> txn.ifVersion(qualified.keyspace(), key, entry.version()),
              () -> txn.ifAbsent(qualified.keyspace(), key));
      queues.add(seen.queue());
    });
    for (Counted range : ranges) {
      QualifiedKey from = range.span().from();
      txn.ifCount(
          from.keyspace(),
          from.key().toByteArray(),
          range.span().to().toByteArray(),
          range.count());
      queues.add(range.queue());
    }
    return queues;
  }
}
