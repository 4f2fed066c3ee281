package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;

/// What a shard says to a [Command].
public sealed interface Reply {
  /// What a prepared part comes to. Only a part that could commit has left intents.
  record Voted(Answer answer) implements Reply {}

  /// Others have the keys. The sender has a place in the queue, and shall ask again soon.
  ///
  /// @param younger those that it must not wait for, because they may wait for it. It resolves them
  record Blocked(List<Holder> younger) implements Reply {}

  /// The transaction has its answer, from this attempt or another.
  record Decided(Row.Decision decision) implements Reply {}

  /// The attempt cannot go on here. To anything but a prepare, this proves that it has not
  /// committed and cannot.
  record Aborted() implements Reply {}

  /// Resolved, or settled.
  ///
  /// @param written at the resolved keys, now or earlier
  record Done(Map<Bytes, Written> written) implements Reply {}

  record Refused(Reason reason) implements Reply {}

  /// A key belongs to another shard, or the shard is on other nodes.
  record Elsewhere() implements Reply {}

  /// The shell says this when no reply has come in time.
  record Silent() implements Reply {}
}
