package io.ringhold.server.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringhold.ring.Sharding;
import io.ringhold.server.access.Identity;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.LockedShards;
import io.ringhold.server.request.LongDeadlineContext;
import io.ringhold.server.request.ShortDeadlineContext;
import io.ringhold.server.transaction.SnapshotToken;
import io.ringhold.sql.SqlStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class StatementStoreTest {
  @Test
  void conflictsThatGoOnEndInARefusalThatCanBeRetried(@TempDir Path root) throws Exception {
    try (var node = new NodeWithoutShards(root)) {
      var line = new ShortDeadlineContext();
      var store =
          new StatementStore(node.serving().requests(), new Caller(Identity.NODE, false, line), "");

      assertThatThrownBy(
              () -> {
                for (int conflicts = 0; conflicts < 1_000; conflicts++) {
                  store.awaitRetry();
                }
              })
          .isInstanceOfSatisfying(
              Failure.class,
              why -> {
                assertThat(why.facts().reason()).isEqualTo("LOCKED");
                assertThat(why.facts().retryAfter()).isNotNull();
              });
    }
  }

  /// This node is "a", and has no pins. No other node answers.
  @ParameterizedTest
  @CsvSource({"a, has ended", "b, does not answer"})
  void aSnapshotIsLostWithItsPinsOrTheirNode(String node, String cause, @TempDir Path root)
      throws Exception {
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());
    var store = new StatementStore(new LockedShards(true).requests(root), caller, "");
    store.readSnapshot(new SnapshotToken("pin", Sharding.equal(2), List.of(node, node), 9).text());

    Failure failure = catchThrowableOfType(Failure.class, () -> store.get(LockedShards.HELD));

    assertThat(failure).hasMessageContaining(cause);
    assertThat(store.releaseSnapshotIfLost(failure)).isTrue();
    assertThat(store.releaseSnapshotIfLost(Errors.overloaded("busy"))).isFalse();
  }

  @Test
  void theKeyOfALockedRowIsNotNamed(@TempDir Path root) throws Exception {
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());
    var store = new StatementStore(new LockedShards(true).requests(root), caller, "");
    var delete =
        List.of(new SqlStore.Change(LockedShards.HELD, null, 0, SqlStore.Change.ANY, false));

    assertThatThrownBy(() -> store.write(delete)).hasMessageContaining("holds a key in");
    assertThatThrownBy(() -> store.writeAtomically(delete)).hasMessageContaining("holds a key in");
  }
}
