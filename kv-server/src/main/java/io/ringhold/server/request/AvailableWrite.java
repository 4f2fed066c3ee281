package io.ringhold.server.request;

import io.ringhold.available.Change;
import io.ringhold.available.OperationContract;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;

/// A client's request to write one key of an AVAILABLE keyspace.
///
/// @param change the change to apply; the version vector in it is ignored
/// @param context the causal context that the client has read, or empty
/// @param replaces whether the write supersedes all current values, not those of a context
/// @param w the write quorum, or 0 for the keyspace's default
public record AvailableWrite(
    String keyspace, Bytes key, Change change, String context, boolean replaces, int w) {
  OperationContract verb() {
    return switch (change) {
      case Change.Increment _ -> OperationContract.INCREMENT;
      case Change.Add _, Change.Remove _ -> OperationContract.ADD_AND_REMOVE;
      case Change.Put _, Change.Delete _, Change.Restore _ ->
          w == 0 ? OperationContract.CONTEXT : OperationContract.CHOSEN_QUORUM;
    };
  }

  /// Whether the write is a delete, a remove or has `replaces` set. Those need read permission too.
  boolean takesAway() {
    return replaces || change.removes();
  }

  Change after(VersionVector seen) {
    return switch (change) {
      case Change.Put(var value, var _) -> new Change.Put(value, seen);
      case Change.Delete _ -> new Change.Delete(seen);
      case Change.Remove(var element, var _) -> new Change.Remove(element, seen);
      case Change.Increment _, Change.Add _, Change.Restore _ -> change;
    };
  }
}
