package io.ringhold.txn;

import java.util.List;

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

  /// The attempt has ended here. If the anchor's shard says so, it has not committed and cannot.
  record Aborted() implements Reply {}

  /// Resolved, or settled.
  record Done() implements Reply {}

  record Refused(Reason reason) implements Reply {}

  /// A key belongs to another shard, or the shard is on other nodes.
  record Elsewhere() implements Reply {}

  /// The shell says this when no reply has come in time.
  record Silent() implements Reply {}
}
