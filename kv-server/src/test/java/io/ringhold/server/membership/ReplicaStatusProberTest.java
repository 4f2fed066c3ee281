package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import io.ringhold.server.cluster.States;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReplicaStatusProberTest {
  @Test
  void theProgressOfACopyIsRememberedWhileItsNodeIsSilent() {
    Member node = States.member("d", "");
    var asked = new NodeReconcilerTest.Asked();
    var prober = new ReplicaStatusProber(asked, Runnable::run, () -> 0);
    for (Replica answer :
        List.of(
            new Replica.Copying(70, 100), new Replica.Copying(0, 0), new Replica.Unknown("down"))) {
      asked.replica = () -> answer;
      prober.probeAsync(node, 0, 1);
    }
    assertThat(prober.bytesCopied(node.storeId(), 0)).isEqualTo(70);
    assertThat(prober.bytesCopied(node.storeId(), 1)).isZero();
  }

  @Test
  void aSilentNodeIsAskedAsideUntilItAnswers() {
    Member node = States.member("d", "");
    Set<String> disk = Set.of(node.storeId());
    var asked = new NodeReconcilerTest.Asked();
    List<Runnable> aside = new ArrayList<>();
    var silences = new ReplicaStatusProber(asked, aside::add, () -> 0);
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

  @Test
  void aSilenceLastsFromTheFirstMissedAnswerToTheNextAnswer() {
    Member node = States.member("d", "");
    var asked = new NodeReconcilerTest.Asked();
    var now = new AtomicLong();
    var silences = new ReplicaStatusProber(asked, Runnable::run, now::get);
    Duration patience = Duration.ofSeconds(10);
    silences.probeAsync(node, 0, 1);
    assertThat(silences.hasLasted(node.storeId(), patience)).isFalse();

    now.set(patience.toNanos());
    silences.probeAsync(node, 0, 1);
    assertThat(silences.hasLasted(node.storeId(), patience)).isTrue();

    silences.forget();
    silences.probeAsync(node, 0, 1);
    assertThat(silences.hasLasted(node.storeId(), patience)).isFalse();
    now.addAndGet(patience.toNanos());
    assertThat(silences.hasLasted(node.storeId(), patience)).isTrue();

    asked.replica = Replica.Open::new;
    silences.probeAsync(node, 0, 1);
    assertThat(silences.hasLasted(node.storeId(), patience)).isFalse();
  }
}
