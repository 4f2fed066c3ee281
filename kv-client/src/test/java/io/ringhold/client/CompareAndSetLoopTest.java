package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CompareAndSetLoopTest {
  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final Ringhold ringhold = new Ringhold(cluster.client());
  private final Store<String> store = ringhold.keyspace("default").prefix("s/").strings();

  CompareAndSetLoopTest() throws IOException {}

  @Test
  void losesNoWriteOfAnother() {
    var theirs = new ArrayDeque<>(List.of("created", "changed"));
    List<String> seen = new ArrayList<>();

    String value =
        store.update(
            "a",
            "initial",
            old -> {
              seen.add(old);
              if (!theirs.isEmpty()) {
                store.put("a", theirs.remove());
              }
              return old + "!";
            });

    assertThat(seen).containsExactly("initial", "created", "changed");
    assertThat(store.get("a")).contains("changed!").contains(value);
  }

  @Test
  void doesNotBringADeletedKeyBack() {
    store.put("a", "1");

    assertThatThrownBy(() -> store.update("a", old -> old + store.delete("a")))
        .hasFieldOrPropertyWithValue("reason", "KEY_MISSING");
    assertThat(store.get("a")).isEmpty();
  }

  @Test
  void doesNotRunAgainAfterAWriteThatMayBeApplied() {
    store.put("a", "1");
    var forgotten =
        FakeNode.error(Errors.refused(Status.Code.FAILED_PRECONDITION, "SESSION_EXPIRED"));
    UnaryOperator<String> change =
        old -> {
          assertThat(old).isEqualTo("1");
          cluster.node("a").next(FakeNode.doneButError(Errors.indeterminate()));
          cluster.nodes.forEach(node -> node.next(forgotten));
          return old + "!";
        };

    assertThatThrownBy(() -> store.update("a", change)).isInstanceOf(IndeterminateException.class);
    assertThat(cluster.entries.firstEntry().getValue().getValue().toStringUtf8()).isEqualTo("1!");
  }

  @Test
  void endlessConflictsEndWithTheDeadline() {
    store.put("a", "1");
    var hurried = store.withDeadline(Duration.ofMillis(100));

    assertThatThrownBy(() -> hurried.update("a", _ -> "mine " + store.put("a", "1")))
        .isInstanceOfAny(UnavailableException.class, IndeterminateException.class);
    assertThat(store.get("a")).contains("1");
  }

  @Test
  void leavesAValueThatIsNoTextAsItIs() {
    var bytes = ringhold.keyspace("default").bytes();
    bytes.put("s/a", new byte[] {-1});

    assertThatThrownBy(() -> store.update("a", old -> old))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("'s/a'");
    assertThat(bytes.get("s/a").orElseThrow()).containsExactly(-1);
  }
}
