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

  /// Returns the outcomes and drops them: Ratis keeps a message for seconds, and they can be large.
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
