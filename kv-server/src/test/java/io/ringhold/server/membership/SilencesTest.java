package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextStep.Replica;
import io.ringhold.server.cluster.States;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SilencesTest {
  @Test
  void aSilentNodeIsAskedAsideUntilItAnswers() {
    Member node = States.member("d", "");
    Set<String> disk = Set.of(node.storeId());
    var asked = new NodeReconcilerTest.Asked();
    List<Runnable> aside = new ArrayList<>();
    var silences = new Silences(asked, aside::add);
    assertThat(silences.replica(node, 0, 1)).isInstanceOf(Replica.Unknown.class);

    asked.replica = Replica.Open::new;
    assertThat(silences.replica(node, 0, 1)).isInstanceOf(Replica.Unknown.class);
    assertThat(silences.replica(node, 1, 1)).isInstanceOf(Replica.Unknown.class);
    assertThat(silences.among(disk)).isEqualTo(disk);
    assertThat(aside).hasSize(1);

    aside.getFirst().run();
    assertThat(silences.among(disk)).isEmpty();
    assertThat(silences.replica(node, 0, 1)).isInstanceOf(Replica.Open.class);
  }
}
