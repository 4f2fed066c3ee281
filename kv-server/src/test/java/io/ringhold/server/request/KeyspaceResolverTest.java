package io.ringhold.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringhold.server.access.Identity;
import io.ringhold.server.cluster.States;
import io.ringhold.server.failure.Failure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyspaceResolverTest {
  private static Failure.Facts failure(boolean canAsk) {
    var keyspaces =
        new KeyspaceResolver("a", () -> States.of(1, List.of("a"), List.of()), _ -> canAsk);
    var caller = new Caller(Identity.NODE, false, new LongDeadlineContext());
    return catchThrowableOfType(Failure.class, () -> keyspaces.named(caller, "x")).facts();
  }

  @Test
  void anUnknownKeyspaceIsNamed() {
    Failure.Facts facts = failure(true);
    assertThat(facts.kind()).isEqualTo(Failure.Kind.NOT_FOUND);
    assertThat(facts.reason()).isEqualTo("UNKNOWN_KEYSPACE");
    assertThat(facts.metadata()).isEqualTo(Map.of("keyspace", "x"));
  }

  @Test
  void aNodeThatCannotAskTheMetaGroupDoesNotCallAKeyspaceUnknown() {
    assertThat(failure(false).reason()).isEqualTo("META_UNAVAILABLE");
  }

  @Test
  void editsWaitForTheirFeatureLevel() {
    var keyspaces =
        new KeyspaceResolver("a", () -> States.of(1, List.of("a"), List.of()), _ -> true);
    assertThat(catchThrowableOfType(Failure.class, keyspaces::requireEdits))
        .hasMessageContainingAll("feature level 9", "upgrade all nodes");
  }
}
