package io.ringhold.verify.available;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each kind of contradiction is found, and a legal history passes.
class SiblingCheckerTest {
  private final List<AvailableOperation> history = new ArrayList<>();

  /// Steps follow each other, and are numbered from 1.
  private void add(
      int client,
      AvailableOperation.Kind kind,
      List<Long> saw,
      int quorum,
      AvailableOperation.Result result,
      List<Long> shown) {
    long id = history.size() + 1L;
    history.add(
        new AvailableOperation(
            id, client, "k", kind, saw, quorum, 2 * id, 2 * id + 1, result, shown));
  }

  private void put(int client, Long... saw) {
    add(
        client,
        AvailableOperation.Kind.PUT,
        List.of(saw),
        2,
        AvailableOperation.Result.OK,
        List.of());
  }

  /// What the checker says of a read that follows.
  private String read(int r, Long... shown) {
    add(0, AvailableOperation.Kind.GET, List.of(), r, AvailableOperation.Result.OK, List.of(shown));
    String verdict = SiblingChecker.violation(history, _ -> false).orElse("fine");
    history.removeLast();
    return verdict;
  }

  @Test
  void concurrentPutsMustBothShow() {
    put(1);
    put(2);

    assertThat(read(2, 1L, 2L)).isEqualTo("fine");
    assertThat(read(2, 2L)).startsWith("acknowledged values are lost [1]");
    assertThat(read(1, 2L)).isEqualTo("fine");
  }

  @Test
  void aSupersededValueStaysAway() {
    put(1);
    put(2, 1L);
    put(3, 2L);

    assertThat(read(2, 3L)).isEqualTo("fine");
    assertThat(read(1, 1L, 3L)).startsWith("siblings that are not concurrent [1]");
    assertThat(read(2, 1L)).startsWith("deleted or superseded values are back [1]");
  }

  @Test
  void aDeletedValueStaysAway() {
    put(1);
    add(1, AvailableOperation.Kind.DELETE, List.of(1L), 2, AvailableOperation.Result.OK, List.of());

    assertThat(read(2)).isEqualTo("fine");
    assertThat(read(2, 1L)).startsWith("deleted or superseded values are back [1]");
  }

  @Test
  void aWriteInDoubtMayShowAndOneThatFailedMayNot() {
    add(1, AvailableOperation.Kind.PUT, List.of(), 2, AvailableOperation.Result.UNKNOWN, List.of());
    add(1, AvailableOperation.Kind.PUT, List.of(), 2, AvailableOperation.Result.FAIL, List.of());

    assertThat(List.of(read(2), read(2, 1L))).containsOnly("fine");
    assertThat(List.of(read(2, 2L), read(2, 77L)))
        .allMatch(verdict -> verdict.contains("nobody wrote"));
  }

  @Test
  void oneWriterMakesNoSiblings() {
    put(1);
    put(1);

    assertThat(read(2, 1L, 2L)).startsWith("more siblings than writers");
  }
}
