package io.ringhold.available;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class ContractTest {
  @Test
  void eachModeRefusesWhatItCannotKeep() {
    assertThat(Verb.values())
        .filteredOn(verb -> verb.refusal(Mode.STRONG).isPresent())
        .containsExactly(Verb.CHOSEN_QUORUM, Verb.CONTEXT, Verb.INCREMENT, Verb.ADD_AND_REMOVE);
    assertThat(Verb.values())
        .filteredOn(verb -> verb.refusal(Mode.AVAILABLE).isPresent())
        .contains(Verb.CONDITION, Verb.ATOMIC_BATCH, Verb.EXACTLY_ONCE, Verb.LINEARIZABLE_READ)
        .doesNotContain(Verb.GET, Verb.PUT, Verb.DELETE);
  }

  @Test
  void theTableHasARowForEachVerbWithReasonAndRemedy() {
    assertThat(Verb.markdown())
        .hasLineCount(2 + Verb.values().length)
        .contains(
            "| atomic batch | within a shard | **refused**: each key is replicated on its own;"
                + " use a STRONG keyspace |");
  }

  @Test
  void quorumsLieBetweenOneAndN() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Quorums(3, 0, 2));
    assertThatIllegalArgumentException().isThrownBy(() -> new Quorums(3, 2, 4));
    assertThat(new Quorums(3, 2, 2).overlap()).isTrue();
    assertThat(new Quorums(3, 1, 2).overlap()).isFalse();
  }
}
