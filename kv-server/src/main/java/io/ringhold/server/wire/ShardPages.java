package io.ringhold.server.wire;

import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.storage.Direction;
import java.util.List;
import java.util.stream.IntStream;

/// One node's question to another for a page of one shard, and the page. All keys are storage keys.
public final class ShardPages {
  private ShardPages() {}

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

  public static ScanShardResponse response(Answer.Page page) {
    ScanShardResponse.Builder response =
        ScanShardResponse.newBuilder()
            .setReceipt(Responses.receipt(page.receipt()))
            .setMore(page.more());
    for (Answer.Row row : page.rows()) {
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

  public static Answer.Page page(ScanShardResponse response) {
    return new Answer.Page(
        Responses.receipt(response.getReceipt()),
        IntStream.range(0, response.getEntriesCount()).mapToObj(i -> row(response, i)).toList(),
        response.getMore());
  }

  private static Answer.Row row(ScanShardResponse response, int i) {
    Entry entry = response.getEntries(i);
    return new Answer.Row(
        RequestReader.bytes(entry.getKey()),
        RequestReader.bytes(entry.getValue()),
        entry.getVersion(),
        Responses.expiresAtMs(entry.getExpiresAtMs()),
        entry.getLeased(),
        List.of(),
        i < response.getOmittedBytesCount() ? response.getOmittedBytes(i) : 0);
  }
}
