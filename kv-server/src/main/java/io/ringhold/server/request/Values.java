package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// What a key of an AVAILABLE keyspace holds.
///
/// @param context for a write that supersedes them
public record Values(List<Bytes> all, String context) {
  static final Values HIDDEN = new Values(List.of(), "");

  long bytes() {
    return all.stream().mapToLong(Bytes::length).sum();
  }
}
