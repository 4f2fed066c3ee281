package io.ringhold.client;

import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.GetManyRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.WatchRequest;
import java.util.stream.Stream;

/// Tells whether a request would mean the same in another cluster. It would not if it has a
/// version, a fence, a receipt or a cursor, which that cluster could mistake for one of its own.
final class RequestPortability {
  private RequestPortability() {}

  static boolean isPortable(Object request) {
    return conditions(request).noneMatch(one -> one.hasIfVersion() || one.hasFence())
        && !(request instanceof DeleteManyRequest deletes && deletes.hasFence())
        && !(request instanceof TxnRequest txn
            && txn.getChecksList().stream().anyMatch(one -> one.hasIfVersion() || one.hasIfHeld()))
        && !(request instanceof GetRequest get && get.getLevel().hasSession())
        && !(request instanceof GetManyRequest gets && gets.getLevel().hasSession())
        && !(request instanceof ScanRequest scan && scan.getLevel().hasSession())
        && !(request instanceof WatchRequest watch && watch.hasAfterVersion())
        && !(request instanceof SqlRequest sql && !sql.getCursor().isEmpty());
  }

  private static Stream<io.ringhold.api.v1.Condition> conditions(Object request) {
    if (request instanceof PutRequest put) {
      return Stream.of(put.getCondition());
    }
    if (request instanceof DeleteRequest delete) {
      return Stream.of(delete.getCondition());
    }
    if (request instanceof EditRequest edit) {
      return Stream.of(edit.getCondition());
    }
    if (request instanceof BatchRequest batch) {
      return batch.getOperationsList().stream()
          .flatMap(one ->
              Stream.of(
                  one.getPut().getCondition(),
                  one.getDelete().getCondition(),
                  one.getEdit().getCondition()));
    }
    return Stream.empty();
  }
}
