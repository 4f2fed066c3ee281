package io.ringhold.verify.check;

import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that the Raft log indexes in receipts agree with real time: a later operation has no
/// lower index than one that had ended, and a read is as fresh as its level demands.
final class ReceiptChecker {
  static final String NAME = "receipts";

  private record Answer(Receipt receipt, Operation source) {}

  private final Map<Integer, RunningMaximum<Answer>> answered = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();

  private ReceiptChecker() {}

  static List<Violation> check(List<Operation> history) {
    var receipts = new ReceiptChecker();
    history.stream().flatMap(ReceiptChecker::answers).forEach(receipts::note);
    history.stream().flatMap(ReceiptChecker::answers).forEach(receipts::check);
    return receipts.violations;
  }

  private static Stream<Answer> answers(Operation operation) {
    if (!(operation.outcome() instanceof Outcome.Ok ok)) {
      return Stream.empty();
    }
    return Stream.concat(
            Stream.ofNullable(ok.receipt()),
            ok.pages().stream().flatMap(page -> page.receipts().stream()))
        .map(receipt -> new Answer(receipt, operation));
  }

  private void note(Answer answer) {
    answered(answer.receipt.shard()).mark(answer.source.endNanos(), answer);
  }

  private RunningMaximum<Answer> answered(int shard) {
    return answered.computeIfAbsent(
        shard, _ -> new RunningMaximum<>(answer -> answer.receipt.index()));
  }

  private void check(Answer answer) {
    Receipt receipt = answer.receipt;
    Answer newest = answered(receipt.shard()).before(KeyOperation.asOf(answer.source));
    if (newest != null && newest.receipt.index() > receipt.index()) {
      violation(
          receipt,
          "log position %d was answered, but an operation that began later has %d"
              .formatted(newest.receipt.index(), receipt.index()),
          newest.source,
          answer.source);
    }
    if (answer.source.action() instanceof Action.Get(var _, ReadLevel.Session(var asked))
        && asked.shard() == receipt.shard()
        && asked.index() > receipt.index()) {
      violation(
          receipt,
          "log position %d was asked for, and %d answered"
              .formatted(asked.index(), receipt.index()),
          answer.source);
    }
  }

  private void violation(Receipt receipt, String message, Operation... evidence) {
    violations.add(new Violation(NAME, "shard " + receipt.shard(), message, List.of(evidence)));
  }
}
