package io.ringhold.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.storage.Direction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// Remembers when the catalog changed: the keyspaces, roles and users. A restore needs that to give
/// a moment the catalog that it had.
///
/// The write that changes the catalog also stores the replaced cluster document, and the time, as a
/// row of the meta group. The row expires after a day.
public final class CatalogHistory {
  private static final Bytes PREFIX = Bytes.utf8("catalog/");
  private static final Duration KEPT = Duration.ofDays(1);

  /// The limits of one read. They keep the response small if a script makes a thousand changes.
  private static final int ROWS_MAX = 1_000;

  private static final int BYTES_MAX = 256 << 10;

  private CatalogHistory() {}

  /// The cluster had the catalog of `state` at both times, and between them.
  public record Period(long fromMs, long untilMs, ClusterState state) {}

  /// Returns the row that must be written together with `next`, if that has another catalog.
  static Optional<Operation> row(ClusterState replaced, ClusterState next, long nowMs) {
    if (!replaced.allows(Feature.CATALOG_HISTORY)
        || (replaced.access().equals(next.access()) && settings(replaced).equals(settings(next)))) {
      return Optional.empty();
    }
    var value = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(new DeflaterOutputStream(value))) {
      out.writeLong(nowMs);
      out.write(ClusterStateCodec.encode(replaced).getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(
        new Operation.Put(
            key(replaced.epoch()),
            Bytes.wrap(value.toByteArray()),
            new Condition.None(),
            KEPT.toMillis()));
  }

  /// Returns what users have set of each keyspace, without its placement and whether it is full.
  private static List<Keyspace> settings(ClusterState state) {
    return state.keyspaces().stream()
        .filter(keyspace -> !keyspace.dropped())
        .map(one ->
            new Keyspace(
                one.name(),
                one.id(),
                one.keyBytesMax(),
                one.valueBytesMax(),
                false,
                one.quota(),
                false,
                one.available() instanceof AvailableLayout(var policy, var quorums, _, _)
                    ? new AvailableLayout(policy, quorums, "", List.of())
                    : null))
        .toList();
  }

  private static Bytes key(long epoch) {
    return PREFIX.concat(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(epoch).array()));
  }

  /// Returns the read of the catalogs that were replaced from one epoch on, up to `present`.
  static Query.Scan query(long fromEpoch, ClusterState present) {
    return new Query.Scan(
        new KeyRange(key(Math.min(fromEpoch, present.epoch())), key(present.epoch())),
        Direction.FORWARD,
        ROWS_MAX,
        BYTES_MAX,
        Arc.ALL);
  }

  /// Returns the periods of the rows of [#query], and last that of the present catalog. When the
  /// first one began is not known, because the rows before it may have expired.
  static List<Period> periods(QueryResult.Page page, ClusterState present, long nowMs) {
    List<Period> periods = new ArrayList<>();
    for (QueryResult.Row row : page.rows()) {
      try (var in =
          new DataInputStream(
              new InflaterInputStream(new ByteArrayInputStream(row.value().toArray())))) {
        long replacedAtMs = in.readLong();
        add(
            periods,
            ClusterStateCodec.decode(new String(in.readAllBytes(), UTF_8)),
            replacedAtMs - 1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (page.more()) {
      periods.add(new Period(nowMs, nowMs, present));
    } else {
      add(periods, present, nowMs);
    }
    return periods;
  }

  /// A period never ends before the one before it, even if a new leader's clock is behind.
  private static void add(List<Period> periods, ClusterState state, long untilMs) {
    long fromMs = periods.isEmpty() ? untilMs : periods.getLast().untilMs() + 1;
    periods.add(new Period(fromMs, Math.max(fromMs - 1, untilMs), state));
  }
}
