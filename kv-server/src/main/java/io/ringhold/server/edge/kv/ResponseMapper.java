package io.ringhold.server.edge.kv;

import static io.ringhold.server.wire.Responses.receipt;
import static io.ringhold.server.wire.Responses.wrap;

import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.EditResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RangeStep;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.RangeProgress;
import io.ringhold.server.request.SiblingValues;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.request.Watcher;
import io.ringhold.server.wire.HistoryMessages;
import io.ringhold.sql.Sql;
import io.ringhold.sql.Value;
import java.util.List;
import java.util.function.LongUnaryOperator;

/// Converts the results of the request layer to gRPC responses.
public final class ResponseMapper {
  private ResponseMapper() {}

  public static PutResponse put(StrongWrite.Done done) {
    return PutResponse.newBuilder()
        .setReceipt(receipt(done.receipts().getFirst()))
        .setVersion(done.versions().getFirst())
        .build();
  }

  public static DeleteResponse delete(StrongWrite.Done done) {
    return DeleteResponse.newBuilder()
        .setReceipt(receipt(done.receipts().getFirst()))
        .setVersion(done.versions().getFirst())
        .setExisted(done.existed())
        .build();
  }

  public static BatchResponse batch(StrongWrite.Done done) {
    var response =
        BatchResponse.newBuilder()
            .addAllVersions(done.versions())
            .addAllExisted(done.eachExisted());
    done.receipts().forEach(receipt -> response.addReceipts(receipt(receipt)));
    return response.build();
  }

  public static EditResponse edit(StrongWrite.Done done) {
    return EditResponse.newBuilder()
        .setReceipt(receipt(done.receipts().getFirst()))
        .setVersion(done.versions().getFirst())
        .setNumber(done.number())
        .build();
  }

  static RangeStep step(RangeProgress step) {
    var response = RangeStep.newBuilder().setKeys(step.keys()).setSnapshot(step.snapshot());
    return (step.resume() instanceof Bytes resume ? response.setResume(wrap(resume)) : response)
        .build();
  }

  public static GetResponse get(UserEntry.Found found, LongUnaryOperator ttlMsUntil) {
    var response = GetResponse.newBuilder().setReceipt(receipt(found.receipt()));
    if (found.entry() instanceof UserEntry entry) {
      response.setEntry(entry(entry)).setTtlMs(ttlMsUntil.applyAsLong(entry.expiresAtMs()));
    }
    return response.build();
  }

  static Siblings siblings(SiblingValues values) {
    var response = Siblings.newBuilder().setContext(values.context());
    values.all().forEach(value -> response.addValues(wrap(value)));
    return response.build();
  }

  static ScanPage page(PagedScan.Page page) {
    var response = ScanPage.newBuilder().setSnapshot(page.snapshot());
    page.entries().forEach(entry -> response.addEntries(entry(entry)));
    page.receipts().forEach(receipt -> response.addReceipts(receipt(receipt)));
    return (page.resume() instanceof Bytes resume ? response.setResume(wrap(resume)) : response)
        .build();
  }

  static WatchResponse.Builder page(Watcher.Page page) {
    var response = WatchResponse.newBuilder().setPosition(page.position());
    page.changes().forEach(change -> response.addChanges(HistoryMessages.change(change)));
    return response;
  }

  private static Entry.Builder entry(UserEntry entry) {
    var wire =
        Entry.newBuilder()
            .setKey(wrap(entry.key()))
            .setValue(wrap(entry.value()))
            .setVersion(entry.version())
            .setExpiresAtMs(entry.expiresAtMs())
            .setLeased(entry.leased());
    entry.siblings().forEach(value -> wire.addSiblings(wrap(value)));
    return wire;
  }

  static SqlResponse rows(Sql.Result result) {
    var response =
        SqlResponse.newBuilder()
            .addAllColumns(result.columns())
            .setRead(result.read())
            .setChanged(result.changed())
            .addAllNotices(result.notices())
            .setSnapshot(result.snapshot())
            .setCursor(result.cursor());
    for (List<Value> row : result.rows()) {
      SqlResponse.Row.Builder wire = response.addRowsBuilder();
      row.forEach(value -> wire.addValues(value(value)));
    }
    return response.build();
  }

  private static SqlValue.Builder value(Value value) {
    var wire = SqlValue.newBuilder();
    return switch (value) {
      case Value.Null _ -> wire;
      case Value.Bool(var flag) -> wire.setFlag(flag);
      case Value.Int(var number) -> wire.setInteger(number);
      case Value.Decimal(var text) -> wire.setReal(Double.parseDouble(text)).setDecimal(text);
      case Value.Json(var json) -> wire.setJson(json.toString());
      case Value.Text(var bytes) ->
          bytes.text() instanceof String text ? wire.setText(text) : wire.setBinary(wrap(bytes));
    };
  }
}
