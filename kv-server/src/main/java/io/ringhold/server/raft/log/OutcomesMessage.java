package io.ringhold.server.raft.log;

import io.ringhold.server.shard.Outcome;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// A Ratis message that carries the outcomes of an entry's commands from the state machine to the
/// [GroupCommitQueue] in the same process. It is never serialized.
final class OutcomesMessage implements Message {
  private volatile List<Outcome> outcomes;

  OutcomesMessage(List<Outcome> outcomes) {
    this.outcomes = outcomes;
  }

  /// Only once. Ratis keeps the message for seconds, and transactions answer with values.
  List<Outcome> take() {
    List<Outcome> taken = outcomes;
    outcomes = List.of();
    return taken;
  }

  @Override
  public ByteString getContent() {
    return ByteString.EMPTY;
  }
}
