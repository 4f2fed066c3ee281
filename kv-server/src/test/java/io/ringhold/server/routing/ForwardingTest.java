package io.ringhold.server.routing;

import static io.ringhold.server.failure.BlockingTask.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node without a shard makes of the answers of those that should have it. Its callers have
/// time for one attempt.
class ForwardingTest {
  private static final int SHARD = 0;
  private static final Keyspace KEYSPACE = new Keyspace("default", 1, 100, 100, false);
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir static Path root;
  private static NodeWithoutShards fixture;

  private final FakeNodes others = new FakeNodes();
  private Router router;
  private ShardDispatcher calls;

  @BeforeAll
  static void aNodeWithoutShards() throws IOException {
    fixture = new NodeWithoutShards(root);
  }

  @AfterAll
  static void close() throws IOException {
    fixture.close();
  }

  @BeforeEach
  void thatHasHeardOfNoLeaders() throws Exception {
    router = fixture.router();
    calls = new ShardDispatcher("a", router, others, new DiskGuard(root, 0, 0), new NoTime());
  }

  private static final class NoTime implements Time {
    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void pass(Duration time) {
      throw new IllegalStateException("nobody has time to wait");
    }
  }

  @Test
  void theLeaderThatAnotherNodeNamesIsAskedNext() throws Exception {
    assertPassedOn(new Outcome.Refused(new Refusal(Refusal.Reason.NOT_LEADER, "d leads", "d")));
    assertAskedNext("d");
  }

  @Test
  void aReplicaThatCannotServeIsNotAskedAgain() throws Exception {
    List<Refusal.Reason> reasons =
        List.of(
            Refusal.Reason.SHARD_UNAVAILABLE, Refusal.Reason.NOT_READY, Refusal.Reason.NO_LEADER);
    for (String next : List.of("c", "d", "b")) {
      assertPassedOn(new Outcome.Refused(Refusal.of(reasons.get("cdb".indexOf(next)), "not me")));
      assertAskedNext(next);
    }
  }

  @Test
  void anAnswerOfTheLeaderIsPassedOnAsItIs() throws Exception {
    assertPassedOn(new Outcome.ConditionFailed(new Receipt(SHARD, 1, 1), 0, 7));
    assertPassedOn(new Outcome.Indeterminate("lost"));
    assertPassedOn(new Outcome.Refused(Refusal.of(Refusal.Reason.OVERLOADED, "slowly")));
    assertAskedNext("b");
  }

  @Test
  void aWriteThatMayHaveArrivedIsIndeterminate() throws Exception {
    others.isSilent(false).isSilent(false);
    assertThat(write()).isInstanceOf(Outcome.Indeterminate.class);
    assertAskedNext("c");
    assertThat(write()).isInstanceOf(Outcome.Indeterminate.class);
    assertAskedNext("d");
  }

  @Test
  void aWriteThatWasNeverSentIsRefused() throws Exception {
    others.isSilent(true);
    assertThat(write())
        .isEqualTo(
            new Outcome.Refused(
                Refusal.of(
                    Refusal.Reason.NO_LEADER,
                    "node b, which should lead shard 0, does not answer node a; the request was not"
                        + " carried out")));
  }

  @Test
  void aReadThatGotNoAnswerIsRefused() throws Exception {
    others.isSilent(false);
    assertThat(calls.get(KEYSPACE, KEY, new ReadLevel.Linearizable(), withShortDeadline()).join())
        .isInstanceOfSatisfying(
            QueryResult.Refused.class,
            refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.NO_LEADER));
    assertAskedNext("c");
  }

  private void assertPassedOn(Outcome outcome) throws InterruptedException {
    others.says(outcome);
    assertThat(write()).isSameAs(outcome);
  }

  private Outcome write() throws InterruptedException {
    Operation delete = new Operation.Delete(KEYSPACE.storageKey(KEY), new Condition.None());
    return await(
        calls.write(KEYSPACE, new Command.Write(null, List.of(delete)), withShortDeadline()));
  }

  private static DispatchContext withShortDeadline() {
    return new DispatchContext(new Deadline(0), false);
  }

  private void assertAskedNext(String name) {
    assertThat(router.forWrite(SHARD, false)).isEqualTo(new Route.Remote(name));
  }
}
