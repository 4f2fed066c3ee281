package io.ringhold.available;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContractTest {
  @Test
  void eachModeRefusesWhatItCannotKeep() {
    assertThat(OperationContract.values())
        .filteredOn(verb -> verb.refusal(Mode.STRONG).isPresent())
        .containsExactly(
            OperationContract.CHOSEN_QUORUM,
            OperationContract.CONTEXT,
            OperationContract.INCREMENT,
            OperationContract.ADD_AND_REMOVE);
    assertThat(OperationContract.values())
        .filteredOn(verb -> verb.refusal(Mode.AVAILABLE).isPresent())
        .contains(
            OperationContract.CONDITION,
            OperationContract.ATOMIC_BATCH,
            OperationContract.EXACTLY_ONCE,
            OperationContract.READ_LEVEL)
        .doesNotContain(OperationContract.GET, OperationContract.PUT, OperationContract.DELETE);
  }

  @Test
  void theTableHasARowForEachVerbWithReasonAndRemedy() {
    assertThat(OperationContract.markdown())
        .hasLineCount(2 + OperationContract.values().length)
        .contains(
            "| atomic batch | of any keys | **refused**: each key is replicated on its own;"
                + " use a STRONG keyspace |");
  }

  @Test
  void theManualHasTheSameTable() throws IOException {
    assertThat(Files.readString(Path.of("../../docs/reference/modes.md")))
        .contains(OperationContract.markdown());
  }

  @Test
  void quorumsLieBetweenOneAndN() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Quorums(3, 0, 2));
    assertThatIllegalArgumentException().isThrownBy(() -> new Quorums(3, 2, 4));
    assertThat(new Quorums(3, 2, 2).overlap()).isTrue();
    assertThat(new Quorums(3, 1, 2).overlap()).isFalse();
  }

  @Test
  void whileNIsLoweredAReadMeetsTheOldWrites() {
    var five = ReplicaSet.first(1, List.of("a", "b", "c", "d", "e"));
    var lowering = five.moveTo(2, List.of("a", "b", "c"));

    // A write with W = 3 may be on c, d and e alone.
    assertThat(lowering.isQuorum(five.to().subList(0, 2), 2)).isFalse();
    assertThat(lowering.isQuorum(five.to().subList(0, 4), 2)).isTrue();
  }
}
