package io.ringhold.server.routing;

import static java.util.Objects.requireNonNull;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Direction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Scatter-gather range scan. Hashing spreads a key range over all shards, so each shard is asked
/// for its part, and the parts are merged in key order.
///
/// Holds no state on other nodes and no snapshot between pages: a shard whose rows are used up is
/// asked again from behind its last row. When a shard is split on the way, the scan goes on in both
/// halves, see [#divide].
public final class ScatterScan {
  private static final int ROWS_PER_ASK_MAX = 512;
  private static final int ROWS_PER_ASK_MIN = 16;
  private static final int BYTES_PER_ASK = 256 * 1024;

  /// A keys-only page ends once its omitted values total this size, since shards still read them.
  private static final int OMITTED_BYTES_PER_PAGE = 16 << 20;

  /// The heap overhead of a row, in addition to its key and value.
  private static final int ROW_BYTES = 100;

  /// Reads one page of one shard, here or on another node.
  public interface ShardReader {
    QueryResult.Page read(int shard, Query.Scan scan) throws InterruptedException;

    /// Returns the other node that will probably be asked, so that its shards can share a call.
    default Optional<String> nodeOf(int shard) {
      return Optional.empty();
    }
  }

  /// A page of rows in scan order, with the receipts of the shards that were read for it.
  public record Page(List<QueryResult.Row> rows, List<Receipt> receipts, boolean more) {}

  private static final class Part {
    final int shard;
    final Arc arc;
    final Deque<QueryResult.Row> rows = new ArrayDeque<>();
    @Nullable KeyRange rest;

    Part(int shard, Arc arc, KeyRange range) {
      this.shard = shard;
      this.arc = arc;
      this.rest = range;
    }

    boolean mustAsk() {
      return rows.isEmpty() && rest != null;
    }
  }

  private final ShardReader reader;
  private final KeyRange range;
  private final Direction direction;
  private final List<Part> parts = new ArrayList<>();
  private final Comparator<Part> byNextKey;
  private @Nullable Bytes last;

  public ScatterScan(Sharding sharding, KeyRange range, Direction direction, ShardReader reader) {
    this.reader = reader;
    this.range = range;
    this.direction = direction;
    Comparator<Part> forward = Comparator.comparing(part -> part.rows.getFirst().key());
    this.byNextKey = direction == Direction.FORWARD ? forward : forward.reversed();
    divide(sharding);
  }

  /// Switches to a new set of shards after a split, and continues after the last page.
  public void divide(Sharding sharding) {
    parts.clear();
    for (int shard : shardsOfRange(sharding).toArray()) {
      // As long as no shard was split, none has keys to leave out.
      Arc arc = sharding.wasSplit() ? sharding.arcOf(shard) : Arc.ALL;
      parts.add(new Part(shard, arc, rest()));
    }
  }

  /// Returns the shards to scan: only one if the range is a single key or `{tag}`, otherwise all.
  private IntStream shardsOfRange(Sharding sharding) {
    OptionalLong hash = StorageKeys.commonHash(range);
    return hash.isPresent()
        ? IntStream.of(sharding.shardAt(hash.getAsLong()))
        : IntStream.range(0, sharding.shards());
  }

  private KeyRange rest() {
    return last == null ? range : behind(range, last);
  }

  /// Returns the next page of up to `rows` rows, which ends early once it holds `bytes` bytes. The
  /// shards are read in parallel. After a failure, the same page can be asked for again.
  public Page next(long rows, long bytes) throws InterruptedException {
    try {
      Page page = merge(rows, bytes);
      if (!page.rows().isEmpty()) {
        last = page.rows().getLast().key();
      }
      return page;
    } catch (InterruptedException | RuntimeException e) {
      discardReadAhead();
      throw e;
    }
  }

  /// Frees the memory of rows that are not part of a page yet; the shards will be asked again.
  public void discardReadAhead() {
    for (Part part : parts) {
      part.rows.clear();
      part.rest = rest();
    }
  }

  public long bytesReadAhead() {
    return parts.stream().mapToLong(part -> bytes(part.rows)).sum();
  }

  /// Returns the estimated heap size of the rows.
  public static long bytes(Collection<QueryResult.Row> rows) {
    return rows.stream().mapToLong(row -> ROW_BYTES + row.bytes()).sum();
  }

  private Page merge(long rows, long bytes) throws InterruptedException {
    List<QueryResult.Row> merged = new ArrayList<>();
    List<Receipt> receipts = new ArrayList<>();
    long mergedBytes = 0;
    long omittedBytes = 0;
    boolean hasRoom = true;
    int perAsk = rowsPerAsk(rows);
    fill(perAsk, receipts);
    PriorityQueue<Part> heads = new PriorityQueue<>(byNextKey);
    parts.stream().filter(part -> !part.rows.isEmpty()).forEach(heads::add);
    while (hasRoom && !heads.isEmpty()) {
      Part part = heads.remove();
      QueryResult.Row row = part.rows.removeFirst();
      merged.add(row);
      mergedBytes += row.bytes();
      omittedBytes += row.omittedBytes();
      hasRoom =
          merged.size() < rows && mergedBytes < bytes && omittedBytes < OMITTED_BYTES_PER_PAGE;
      if (part.mustAsk() && hasRoom) {
        take(part, read(part, perAsk), receipts);
      }
      if (!part.rows.isEmpty()) {
        heads.add(part);
      }
    }
    boolean more = parts.stream().anyMatch(part -> part.rest != null || !part.rows.isEmpty());
    return new Page(merged, receipts, more);
  }

  /// Returns how many rows to ask of each shard: about twice its share, so one request often does.
  private int rowsPerAsk(long rows) {
    long share = 2 * rows / parts.size();
    return (int) Math.min(rows, Math.clamp(share, ROWS_PER_ASK_MIN, ROWS_PER_ASK_MAX));
  }

  private void fill(int perAsk, List<Receipt> receipts) throws InterruptedException {
    List<Part> empty = parts.stream().filter(Part::mustAsk).toList();
    if (empty.isEmpty()) {
      return;
    }
    // For a single read, another thread would only add two thread switches.
    List<QueryResult.Page> pages =
        empty.size() == 1
            ? List.of(read(empty.getFirst(), perAsk))
            : FanOut.run(empty, part -> reader.nodeOf(part.shard), part -> read(part, perAsk));
    for (int i = 0; i < pages.size(); i++) {
      take(empty.get(i), pages.get(i), receipts);
    }
  }

  private QueryResult.Page read(Part part, int perAsk) throws InterruptedException {
    var query =
        new Query.Scan(requireNonNull(part.rest), direction, perAsk, BYTES_PER_ASK, part.arc);
    return reader.read(part.shard, query);
  }

  private void take(Part part, QueryResult.Page page, List<Receipt> receipts) {
    receipts.add(page.receipt());
    part.rows.addAll(page.rows());
    KeyRange rest = part.rest;
    part.rest = page.more() && rest != null ? behind(rest, page.rows().getLast().key()) : null;
  }

  private KeyRange behind(KeyRange range, Bytes key) {
    return direction == Direction.FORWARD
        ? new KeyRange(key.next(), range.to())
        : new KeyRange(range.from(), key);
  }
}
