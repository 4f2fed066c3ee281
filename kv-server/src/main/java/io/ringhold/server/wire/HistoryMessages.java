package io.ringhold.server.wire;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.Change;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.ChangeEvent;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.KeyFilter;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Converts the queries and pages of a shard's change history to and from gRPC messages.
public final class HistoryMessages {
  private HistoryMessages() {}

  public static ReadHistoryRequest request(ChangeHistory.Query query) {

    var request =
        ReadHistoryRequest.newBuilder()
            .setArc(Responses.arc(query.source().shard(), query.source().arc()))
            .setOldValues(query.source().oldValues())
            .setWait(query.waits())
            .setRecordMs(query.recordMs())
            .setAdvanceTime(query.advancesTime())
            .setArchivedAtMs(query.archivedAtMs());
    query.afterVersion().ifPresent(request::setAfterVersion);
    KeyFilter filter = query.source().filter();
    filter.keyspace().ifPresent(request::setKeyspaceId);
    for (KeyRange range : filter.ranges()) {
      request
          .addRangesBuilder()
          .setStart(Responses.wrap(range.from()))
          .setEnd(Responses.wrap(requireNonNullElse(range.to(), Bytes.EMPTY)));
    }
    return request.build();
  }

  private static KeyFilter filter(ReadHistoryRequest request) {
    return new KeyFilter(
        request.hasKeyspaceId() ? OptionalInt.of(request.getKeyspaceId()) : OptionalInt.empty(),
        request.getRangesList().stream().map(HistoryMessages::range).toList());
  }

  private static KeyRange range(ReadHistoryRequest.Range range) {
    Bytes start = RequestReader.bytes(range.getStart());
    Bytes end = range.getEnd().isEmpty() ? null : RequestReader.bytes(range.getEnd());
    if (end != null && start.compareTo(end) > 0) {
      throw Errors.invalid("INVALID_RANGE", "the range ends before it begins: start > end");
    }
    return new KeyRange(start, end);
  }

  public static ChangeHistory.Query query(ReadHistoryRequest request) {
    ShardArc arc = request.getArc();
    return new ChangeHistory.Query(
        new ChangeHistory.Source(
            arc.getShard(), Responses.arc(arc), request.getOldValues(), filter(request)),
        request.hasAfterVersion()
            ? OptionalLong.of(request.getAfterVersion())
            : OptionalLong.empty(),
        request.getWait(),
        request.getRecordMs(),
        request.getAdvanceTime(),
        request.getArchivedAtMs());
  }

  public static HistoryPage response(ShardArc arc, ChangeHistory.Page page) {
    return HistoryPage.newBuilder()
        .setArc(arc)
        .setAfterVersion(page.afterVersion())
        .setVersion(page.version())
        .setCompleteAtMs(page.completeAtMs())
        .setMore(page.more())
        .addAllChanges(page.changes().stream().map(HistoryMessages::change).toList())
        .build();
  }

  public static ChangeHistory.Page page(HistoryPage page) {
    return new ChangeHistory.Page(
        page.getAfterVersion(),
        page.getChangesList().stream().map(HistoryMessages::change).toList(),
        page.getVersion(),
        page.getCompleteAtMs(),
        page.getMore());
  }

  public static Change change(ChangeEvent change) {
    var sent =
        Change.newBuilder()
            .setKey(Responses.wrap(change.key()))
            .setVersion(change.version())
            .setWrittenAtMs(change.writtenAtMs())
            .setExpiresAtMs(Responses.wire(change.expiresAtMs()))
            .setOldValueUnknown(!change.knowsOld())
            .setLeased(change.leased())
            .setTransaction(change.transaction());
    if (change.value() instanceof Bytes value) {
      sent.setValue(Responses.wrap(value));
    }
    if (change.old() instanceof Bytes old) {
      sent.setOldValue(Responses.wrap(old));
    }
    return sent.build();
  }

  private static ChangeEvent change(Change sent) {
    return new ChangeEvent(
        RequestReader.bytes(sent.getKey()),
        sent.hasValue() ? RequestReader.bytes(sent.getValue()) : null,
        sent.getVersion(),
        sent.getWrittenAtMs(),
        Responses.expiresAtMs(sent.getExpiresAtMs()),
        sent.getLeased(),
        !sent.getOldValueUnknown(),
        sent.hasOldValue() ? RequestReader.bytes(sent.getOldValue()) : null,
        sent.getTransaction());
  }
}
