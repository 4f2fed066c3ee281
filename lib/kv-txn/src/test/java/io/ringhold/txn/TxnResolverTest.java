package io.ringhold.txn;

import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.C;
import static io.ringhold.txn.Examples.DONE;
import static io.ringhold.txn.Examples.attempt;
import static io.ringhold.txn.Examples.committedAt;
import static io.ringhold.txn.Examples.decided;
import static io.ringhold.txn.Examples.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An intent was met at b.
class TxnResolverTest {
  private static final Attempt MET = attempt(5);
  private static final TxnLogCommand ABORT = new TxnLogCommand.Abort(MET);
  private static final IntentResolution COMMITTED = new IntentResolution.Committed(9);

  private int shardOfC = 2;
  private final TxnResolver resolver =
      new TxnResolver(key -> key.equals(C) ? shardOfC : 1, new LockHolder(MET, List.of(B)));

  @Test
  void itAsksTheAnchorUntilThatAnswers() {
    assertThat(resolver.start()).containsExactly(send(ABORT));
    assertThat(resolver.on(ABORT, new TxnReply.Silent()))
        .containsExactly(new TxnAction.SendLater(ABORT));
    assertThat(resolver.on(ABORT, new TxnReply.Aborted()))
        .containsExactly(send(resolve(ABORTED, B)));
    assertThat(resolver.on(resolve(ABORTED, B), DONE)).isEmpty();
  }

  @Test
  void noRefusalButForgottenProvesAnAbort() {
    var full = new TxnReply.Refused(TxnFailureReason.FULL);

    assertThat(resolver.on(ABORT, full)).containsExactly(new TxnAction.SendLater(ABORT));
    assertThat(resolver.on(resolve(COMMITTED, B), full))
        .containsExactly(new TxnAction.SendLater(resolve(COMMITTED, B)));
    assertThat(resolver.on(ABORT, new TxnReply.Refused(TxnFailureReason.FORGOTTEN)))
        .containsExactly(send(resolve(ABORTED, B)));
  }

  @Test
  void itSettlesACommitWhenAllItsKeysAreResolved() {
    assertThat(resolver.on(ABORT, decided(MET, committedAt(9), B, C)))
        .containsExactly(send(resolve(COMMITTED, B)), send(resolve(COMMITTED, C)));
    assertThat(resolver.on(resolve(COMMITTED, B), DONE)).isEmpty();
    assertThat(resolver.on(resolve(COMMITTED, C), DONE))
        .containsExactly(send(new TxnLogCommand.Settle(MET)));
  }

  @Test
  void theCommitOfAnotherAttemptAbortsThisOne() {
    assertThat(resolver.on(ABORT, decided(MET.next(), committedAt(9), B, C)))
        .containsExactly(send(resolve(ABORTED, B)));
  }

  @Test
  void itFollowsTheKeysThroughASplit() {
    shardOfC = 1;
    resolver.on(ABORT, decided(MET, committedAt(9), B, C));
    shardOfC = 2;

    assertThat(resolver.on(resolve(COMMITTED, B, C), new TxnReply.Elsewhere()))
        .containsExactly(
            new TxnAction.SendLater(resolve(COMMITTED, B)),
            new TxnAction.SendLater(resolve(COMMITTED, C)));
  }

  private static TxnLogCommand resolve(IntentResolution resolution, Bytes... keys) {
    return new TxnLogCommand.Resolve(MET, List.of(keys), resolution);
  }
}
