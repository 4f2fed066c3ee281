package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Judges a history by what clients heard and shards wrote. It knows no rule of the protocol.
final class Oracle {
  enum Finding {
    APPLIED_TWICE,
    APPLIED_IN_PART,
    TWO_ANSWERS,
    UNTRUE_OUTCOME,
    UNTRUE_VERSIONS,
    ANSWERED_BEFORE_APPLIED,
    NOT_SERIALIZABLE,
    CUT_TEARS_A_TRANSACTION,
    COMMITTED_BEFORE_A_PREPARE,
    CUT_LACKS_A_DEPENDENCY,
    WRITTEN_INTO_THE_PAST,
    LEFT_OVER,
    OVER_THE_LIMIT,
    STUCK,
    STARVED
  }

  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    final Finding finding;

    Violation(Finding finding, Object evidence) {
      super(finding + ": " + evidence);
      this.finding = finding;
    }
  }

  private Oracle() {}

  static void judge(Ledger ledger) {
    List<Request> requests = ledger.requests();
    requests.forEach(Oracle::judgeWrites);
    requests.forEach(Oracle::judgeOutcomes);
    requests.forEach(Oracle::judgeReports);
    List<Request> happened =
        requests.stream().filter(r -> !r.changes.isEmpty() || !r.answers().isEmpty()).toList();
    require(
        SerialOrder.exists(ledger, happened, (a, b) -> a.firstAnswered < b.began),
        Finding.NOT_SERIALIZABLE,
        happened);
    judgeCuts(ledger, happened.stream().filter(r -> !r.isGet && !hasFailed(r)).toList());
    for (Request request : requests) {
      require(
          request.changes.stream().allMatch(change -> change.timeMs() >= request.completeAtMs),
          Finding.WRITTEN_INTO_THE_PAST,
          request);
    }
  }

  private static void judgeWrites(Request request) {
    // What an edit came to is judged by its place in the serial order.
    List<TxnWrite> written =
        request.changes.stream()
            .map(Change::write)
            .map(write -> write instanceof TxnWrite.Edited ? request.askedAt(write.key()) : write)
            .toList();
    require(Set.copyOf(written).size() == written.size(), Finding.APPLIED_TWICE, request);
    require(
        written.isEmpty() || Set.copyOf(written).equals(Set.copyOf(request.txn.writes())),
        Finding.APPLIED_IN_PART,
        request);
  }

  private static void judgeOutcomes(Request request) {
    require(request.answers().size() <= 1, Finding.TWO_ANSWERS, request);
    require(
        Collections.disjoint(request.deniedCalls, request.committedCalls),
        Finding.UNTRUE_OUTCOME,
        request);
    boolean isDenied =
        hasFailed(request) || (request.calls > 0 && request.deniedCalls.size() == request.calls);
    boolean isConfirmed =
        (!request.answers().isEmpty() && !hasFailed(request))
            || request.outcomes.contains(new TxnOutcome.Unknown(TxnFailureReason.ANSWER_LOST));
    require(
        request.changes.isEmpty() ? !isConfirmed || request.txn.writes().isEmpty() : !isDenied,
        Finding.UNTRUE_OUTCOME,
        request);
  }

  private static void judgeReports(Request request) {
    for (Map<Bytes, TxnWriteResult> report : request.reports()) {
      require(
          report.size() == request.changes.size()
              && request.changes.stream()
                  .allMatch(change ->
                      report.get(change.write().key()) instanceof TxnWriteResult written
                          && written.version() == change.version()
                          && written.expiresAtMs() == change.expiresAtMs()),
          Finding.UNTRUE_VERSIONS,
          request);
      require(
          request.changesWhenAnswered == request.changes.size(),
          Finding.ANSWERED_BEFORE_APPLIED,
          request);
    }
  }

  /// If one serial order follows the commit times, each cut by time is a prefix of it.
  private static void judgeCuts(Ledger ledger, List<Request> committed) {
    Map<Request, Long> times = new HashMap<>();
    for (Request request : committed) {
      var all = new TreeSet<Long>();
      request.changes.forEach(change -> all.add(change.timeMs()));
      request.answers().forEach(answer -> all.add(((TxnAnswer.Committed) answer).timeMs()));
      require(all.size() == 1, Finding.CUT_TEARS_A_TRANSACTION, request);
      require(all.first() >= request.preparedAtMs, Finding.COMMITTED_BEFORE_A_PREPARE, request);
      times.put(request, all.first());
    }
    require(
        SerialOrder.exists(
            ledger,
            committed,
            (a, b) ->
                times.get(a) instanceof Long one
                    && times.get(b) instanceof Long other
                    && one < other),
        Finding.CUT_LACKS_A_DEPENDENCY,
        committed);
  }

  private static boolean hasFailed(Request request) {
    return request.answers().stream().anyMatch(TxnAnswer.Failed.class::isInstance);
  }

  static void require(boolean promise, Finding finding, Object evidence) {
    if (!promise) {
      throw new Violation(finding, evidence);
    }
  }
}
