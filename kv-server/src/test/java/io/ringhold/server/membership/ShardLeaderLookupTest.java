package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.States;
import io.ringhold.server.raft.group.GroupReport;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShardLeaderLookupTest {
  @Test
  void aSilentNodeIsNotWaitedFor() {
    List<String> nodes = List.of("a", "b", "c");
    var silence =
        new CompletableFuture<GroupReport>()
            .completeOnTimeout(new GroupReport.Unconfirmed("silent"), 1, TimeUnit.MINUTES);
    var asked = new NodeReconcilerTest.Asked();
    asked.group =
        at ->
            at.name().equals("c")
                ? new GroupReport.Confirmed(
                    List.of(), false, List.of(), OptionalLong.empty(), OptionalLong.empty())
                : silence.join();
    assertThat(ShardLeaderLookup.of(States.of(3, nodes, List.of(nodes)), 0, asked))
        .isInstanceOf(NextMoveStep.Group.Led.class);
    assertThat(silence.complete(new GroupReport.Unconfirmed("late"))).as("still silent").isTrue();
  }
}
