package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Identity;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Logs the reads and writes that a role of the caller audits. All keys are storage keys.
record KeyAudit(Supplier<ClusterState> state) {
  /// @param outcome null when the write ended with an exception
  void wrote(Identity caller, List<Operation> operations, @Nullable Outcome outcome) {
    if (!state.get().access().audits(caller)) {
      return;
    }
    String result =
        switch (outcome) {
          case Outcome.Written _ -> "OK";
          case Outcome.ConditionFailed _ -> "CONDITION_FAILED";
          case Outcome.Refused(var refusal) -> refusal.reason().name();
          case null, default -> "UNKNOWN";
        };
    for (Operation operation : operations) {
      log(caller, operation instanceof Operation.Put ? "put" : "delete", operation.key(), result);
    }
  }

  void read(Identity caller, Query query, Answer answer) {
    if (!state.get().access().audits(caller)) {
      return;
    }
    String result = answer instanceof Answer.Refused(var refusal) ? refusal.reason().name() : "OK";
    switch (query) {
      case Query.Get(var key) -> log(caller, "get", key, result);
      case Query.Scan scan -> range(caller, "scan", scan.range(), result);
    }
  }

  void range(Identity caller, String verb, KeyRange range, String result) {
    KeyRange keys = KeyAccess.userKeys(range);
    String end = keys.to() == null ? "the end" : "'" + keys.to() + "'";
    log(caller, verb, range, "'%s' to %s".formatted(keys.from(), end), result);
  }

  void log(Identity caller, String verb, Bytes key, String result) {
    log(caller, verb, new KeyRange(key, key.next()), "'" + Keyspace.userKey(key) + "'", result);
  }

  private void log(Identity caller, String verb, KeyRange keys, String text, String result) {
    ClusterState now = state.get();
    String keyspace = KeyAccess.keyspace(now, keys.from());
    if (now.access().audits(caller, keyspace, KeyAccess.userKeys(keys))) {
      AuditLog.done(caller, verb, text + " in " + keyspace, result);
    }
  }
}
