package io.ringhold.server.raft.log;

import io.ringhold.server.shard.Outcome;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// The outcomes of an entry's commands, handed from the state machine to the lane within this
/// process; never on a wire.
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
