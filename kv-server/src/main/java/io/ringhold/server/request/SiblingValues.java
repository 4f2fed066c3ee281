package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// The concurrent values of a key in an AVAILABLE keyspace, with their causal context.
///
/// @param context the causal context that a write must pass to supersede these values
public record SiblingValues(List<Bytes> all, String context) {
  static final SiblingValues HIDDEN = new SiblingValues(List.of(), "");

  long bytes() {
    return all.stream().mapToLong(Bytes::length).sum();
  }
}
