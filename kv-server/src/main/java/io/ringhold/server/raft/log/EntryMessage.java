package io.ringhold.server.raft.log;

import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/// Wraps a proposed [LogEntry] as a Ratis message. The leader applies the same object, so it never
/// decodes its own entries.
final class EntryMessage implements Message {
  private final LogEntry entry;
  private final ByteString content;
  private volatile boolean appended;

  EntryMessage(LogEntry entry) {
    this.entry = entry;
    this.content = UnsafeByteOperations.unsafeWrap(LogEntryCodec.encode(entry));
  }

  LogEntry entry() {
    return entry;
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  /// Notes that Ratis is about to append the entry. From then on it may be committed, even if the
  /// proposal reports a failure.
  void markAppended() {
    appended = true;
  }

  boolean appended() {
    return appended;
  }
}
