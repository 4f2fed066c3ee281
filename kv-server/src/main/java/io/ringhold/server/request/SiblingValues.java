package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// The concurrent values of a key in an AVAILABLE keyspace, with their causal context.
///
/// @param context for a write that supersedes them
public record SiblingValues(List<Bytes> all, String context) {
  static final SiblingValues HIDDEN = new SiblingValues(List.of(), "");

  long bytes() {
    return all.stream().mapToLong(Bytes::length).sum();
  }
}
