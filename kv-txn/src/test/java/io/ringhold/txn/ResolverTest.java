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
class ResolverTest {
  private static final Attempt MET = attempt(5);
  private static final Command ABORT = new Command.Abort(MET);
  private static final Fate COMMITTED = new Fate.Committed(9);

  private int shardOfC = 2;
  private final Resolver resolver =
      new Resolver(key -> key.equals(C) ? shardOfC : 1, new Holder(MET, List.of(B)));

  @Test
  void itAsksTheAnchorUntilThatAnswers() {
    assertThat(resolver.start()).containsExactly(send(ABORT));
    assertThat(resolver.on(ABORT, new Reply.Silent())).containsExactly(new Action.SendLater(ABORT));
    assertThat(resolver.on(ABORT, new Reply.Aborted())).containsExactly(send(resolve(ABORTED, B)));
    assertThat(resolver.on(resolve(ABORTED, B), DONE)).isEmpty();
  }

  @Test
  void noRefusalButForgottenProvesAnAbort() {
    var full = new Reply.Refused(Reason.FULL);

    assertThat(resolver.on(ABORT, full)).containsExactly(new Action.SendLater(ABORT));
    assertThat(resolver.on(resolve(COMMITTED, B), full))
        .containsExactly(new Action.SendLater(resolve(COMMITTED, B)));
    assertThat(resolver.on(ABORT, new Reply.Refused(Reason.FORGOTTEN)))
        .containsExactly(send(resolve(ABORTED, B)));
  }

  @Test
  void itSettlesACommitWhenAllItsKeysAreResolved() {
    assertThat(resolver.on(ABORT, decided(MET, committedAt(9), B, C)))
        .containsExactly(send(resolve(COMMITTED, B)), send(resolve(COMMITTED, C)));
    assertThat(resolver.on(resolve(COMMITTED, B), DONE)).isEmpty();
    assertThat(resolver.on(resolve(COMMITTED, C), DONE))
        .containsExactly(send(new Command.Settle(MET)));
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

    assertThat(resolver.on(resolve(COMMITTED, B, C), new Reply.Elsewhere()))
        .containsExactly(
            new Action.SendLater(resolve(COMMITTED, B)),
            new Action.SendLater(resolve(COMMITTED, C)));
  }

  private static Command resolve(Fate fate, Bytes... keys) {
    return new Command.Resolve(MET, List.of(keys), fate);
  }
}
