package io.ringhold.server.wire;

import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.storage.Direction;
import java.util.List;
import java.util.stream.IntStream;

/// Converts the scan of one shard and its page to and from gRPC messages, with storage keys.
public final class ShardScanMessages {
  private ShardScanMessages() {}

  public static ScanShardRequest request(int shard, Query.Scan query, ReadLevel level) {
    ScanShardRequest.Builder request =
        ScanShardRequest.newBuilder()
            .setShard(shard)
            .setStart(Responses.wrap(query.range().from()))
            .setReverse(query.direction() == Direction.REVERSE)
            .setRows(query.rows())
            .setKeysOnly(query.keysOnly())
            .setBytes(query.bytes())
            .setLevel(ForwardedRequests.level(level))
            .setArcStart(query.arc().start())
            .setArcEnd(query.arc().end());
    if (query.range().to() != null) {
      request.setEnd(Responses.wrap(query.range().to()));
    }
    return request.build();
  }

  public static Query.Scan query(ScanShardRequest request) {
    Bytes end = request.getEnd().isEmpty() ? null : RequestReader.bytes(request.getEnd());
    var range = new KeyRange(RequestReader.bytes(request.getStart()), end);
    Direction direction = request.getReverse() ? Direction.REVERSE : Direction.FORWARD;
    var arc = new Arc(request.getArcStart(), request.getArcEnd());
    return new Query.Scan(
        range, direction, request.getRows(), request.getBytes(), arc, request.getKeysOnly());
  }

  public static ScanShardResponse response(QueryResult.Page page) {
    ScanShardResponse.Builder response =
        ScanShardResponse.newBuilder()
            .setReceipt(Responses.receipt(page.receipt()))
            .setMore(page.more());
    for (QueryResult.Row row : page.rows()) {
      response
          .addOmittedBytes(row.omittedBytes())
          .addEntriesBuilder()
          .setKey(Responses.wrap(row.key()))
          .setValue(Responses.wrap(row.value()))
          .setVersion(row.version())
          .setExpiresAtMs(Responses.wire(row.expiresAtMs()))
          .setLeased(row.leased());
    }
    return response.build();
  }

  public static QueryResult.Page page(ScanShardResponse response) {
    return new QueryResult.Page(
        Responses.receipt(response.getReceipt()),
        IntStream.range(0, response.getEntriesCount()).mapToObj(i -> row(response, i)).toList(),
        response.getMore());
  }

  private static QueryResult.Row row(ScanShardResponse response, int i) {
    Entry entry = response.getEntries(i);
    return new QueryResult.Row(
        RequestReader.bytes(entry.getKey()),
        RequestReader.bytes(entry.getValue()),
        entry.getVersion(),
        Responses.expiresAtMs(entry.getExpiresAtMs()),
        entry.getLeased(),
        List.of(),
        i < response.getOmittedBytesCount() ? response.getOmittedBytes(i) : 0);
  }
}
