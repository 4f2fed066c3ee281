package io.ringhold.verify.check;

import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Merges the recorded attempts of one request id into one operation, and checks that the shard
/// gave all of them the same response.
final class RetryChecker {
  private static final Comparator<Operation> BY_END = Comparator.comparingLong(Operation::endNanos);

  private final List<Operation> merged = new ArrayList<>();
  private final List<Violation> violations = new ArrayList<>();

  private RetryChecker() {}

  static RetryChecker merge(List<Operation> history) {
    var retries = new RetryChecker();
    Map<String, List<Operation>> byRequest = new LinkedHashMap<>();
    for (Operation operation : history) {
      if (operation.request() == null) {
        retries.merged.add(operation);
      } else {
        byRequest.computeIfAbsent(operation.request(), _ -> new ArrayList<>()).add(operation);
      }
    }
    byRequest.forEach(retries::merge);
    return retries;
  }

  List<Operation> merged() {
    return merged;
  }

  List<Violation> violations() {
    return violations;
  }

  private void merge(String request, List<Operation> attempts) {
    List<Operation> answers =
        attempts.stream().filter(Operation::isAnswered).sorted(BY_END).toList();
    if (answers.stream().map(Operation::outcome).distinct().count() > 1) {
      violations.add(
          new Violation("retries", request, "the request was answered in two ways", answers));
    }
    // A request is certainly unapplied only if no attempt applied it, and a refused one did not.
    List<Operation> sent =
        attempts.stream().filter(each -> each.mayHaveWritten() || each.isAnswered()).toList();
    Operation one =
        Stream.of(answers, sent.reversed(), attempts)
            .flatMap(List::stream)
            .findFirst()
            .orElseThrow();
    long start = sent.stream().mapToLong(Operation::startNanos).min().orElse(one.startNanos());
    merged.add(
        new Operation(one.process(), request, one.action(), start, one.endNanos(), one.outcome()));
  }
}
