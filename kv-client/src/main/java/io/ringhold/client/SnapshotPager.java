package io.ringhold.client;

import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fetches the pages for one loop over a [Listing], all from the same snapshot.
///
/// A node ends the snapshot when it has sent the last page, which may be long before the loop has
/// come that far. So no page that was asked for may be dropped and asked for again.
final class SnapshotPager implements Function<ScanRange, Listing.Step> {
  private static final Cleaner ABANDONED = Cleaner.create();

  private final ObservedClient calls;
  private final String keyspace;
  private final HeldSnapshot snapshot;

  /// The scan that was left open because a page reached its size limit; the next page continues it.
  private final AtomicReference<@Nullable Scan> unfinished = new AtomicReference<>();

  SnapshotPager(ObservedClient calls, String keyspace) {
    this.calls = calls.with(KvClient::inOneCluster);
    snapshot = new HeldSnapshot(this.calls.client().binding());
    this.keyspace = keyspace;
    ABANDONED.register(this, closing(unfinished, snapshot));
  }

  /// Returns a task that ends the open scan and the snapshot if the iteration was abandoned.
  private static Runnable closing(
      AtomicReference<@Nullable Scan> unfinished, HeldSnapshot snapshot) {
    return () -> {
      Scan scan = unfinished.get();
      if (scan != null) {
        scan.stopReading();
      }
      snapshot.close();
    };
  }

  @Override
  public Listing.Step apply(ScanRange range) {
    return calls.call("snapshot", keyspace, kv -> step(kv, range));
  }

  private Listing.Step step(KvClient client, ScanRange range) {
    Scan open = unfinished.getAndSet(null);
    Scan scan = open == null ? client.scanIn(snapshot, keyspace, range) : open;
    var entries = new ArrayDeque<Entry>();
    long bytes = 0;
    for (var page = scan.nextPage(); page != null; page = scan.nextPage()) {
      entries.addAll(page.entries());
      bytes += page.entries().stream().mapToLong(Listing.Step::bytes).sum();
      if (bytes >= Listing.BYTES_PER_STEP) {
        break;
      }
    }
    if (scan.isOver()) {
      scan.stopReading();
    } else {
      unfinished.set(scan);
    }

    return scan.hasEndedRange()
        ? new Listing.Step(entries, null)
        : Listing.Step.before(entries, bytes, range);
  }
}
