package io.ringhold.verify.run;

import io.ringhold.verify.Defect;
import io.ringhold.verify.nemesis.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A server that breaks a promise of `docs/guarantees.md`, and the run that shows it.
///
/// @param how the server breaks it
/// @param faults without which nobody could see it
/// @param judge the checker that must see it
/// @param where what it must see it in: the beginning of a key, or a shard
record BrokenPromise(
    int number,
    String how,
    Defect defect,
    int nodes,
    Set<Kind> faults,
    int seconds,
    String judge,
    String where) {
  @Override
  public String toString() {
    return number + ": " + how;
  }

  boolean needsTransactions() {
    return number >= 13;
  }

  /// @param numbers such as `2,3`, or `all`
  static List<BrokenPromise> chosen(String numbers) {
    return numbers.equals("all")
        ? all()
        : Stream.of(numbers.split(",", -1)).flatMap(BrokenPromise::numbered).toList();
  }

  private static Stream<BrokenPromise> numbered(String number) {
    List<BrokenPromise> found =
        all().stream().filter(promise -> number.equals(Integer.toString(promise.number))).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "ringhold.promises takes all, or numbers from 2 to 14, not '%s'".formatted(number));
    }
    return found.stream();
  }

  static List<BrokenPromise> all() {
    return List.of(
        new BrokenPromise(
            2,
            "a node answers reads from a cache that is up to half a second old",
            new Defect(
                "raft/replica/Replica.java",
                "Answer answer = answerInTurn(query, deadline);",
                """
                Answer answer =
                    shard() < 0
                        ? answer(query)
                        : (Answer)
                            System.getProperties()
                                .computeIfAbsent(
                                    List.of(shard(), query, System.currentTimeMillis() / 500),
                                    _ -> answer(query));
                """),
            1,
            Set.of(),
            5,
            "linearizability",
            "register/"),
        new BrokenPromise(
            3,
            "a write is answered with the position of another one",
            new Defect(
                "shard/ShardMachine.java",
                "Written(receipt, firstVersion",
                "Written(new Receipt(shard, receipt.term(), receipt.index() ^ 1), firstVersion"),
            1,
            Set.of(),
            5,
            "versions",
            "shard"),
        new BrokenPromise(
            4,
            "a retried write is applied again",
            new Defect("shard/Sessions.java", "if (answer != null) {", "if (false) {"),
            1,
            Set.of(),
            5,
            "retries",
            ""),
        new BrokenPromise(
            5,
            "a write that is refused is applied",
            new Defect(
                "shard/ShardMachine.java",
                "return new Outcome.ConditionFailed(receipt, i, version);",
                """
                if (operation instanceof Operation.Put put) {
                  store.write(new WriteBatch().put(put.key(), put.value()));
                }
                return new Outcome.ConditionFailed(receipt, i, version);
                """),
            1,
            Set.of(),
            5,
            "provenance",
            "register/"),
        new BrokenPromise(
            6,
            "a node that does not lead answers by itself",
            new Defect(
                "request/StrongKeys.java",
                "level == null ? new ReadLevel.Linearizable() : level",
                "level == null || level instanceof ReadLevel.Linearizable ? new ReadLevel.Stale() : level"),
            2,
            Set.of(),
            5,
            "linearizability",
            "register/"),
        new BrokenPromise(
            7,
            "the beginning of a batch that is refused is applied",
            new Defect(
                "shard/ShardMachine.java",
                "return new Outcome.ConditionFailed(receipt, i, version);",
                "store.write(batch); return new Outcome.ConditionFailed(receipt, i, version);"),
            1,
            Set.of(),
            5,
            "banks",
            "bank/"),
        new BrokenPromise(
            8,
            "a scan leaves out a key each time that it asks a shard for more",
            new Defect(
                "routing/ScatterScan.java",
                "part.rows.addAll(page.rows());",
                "part.rows.addAll(page.more() ? page.rows().subList(1, page.rows().size()) : page.rows());"),
            1,
            Set.of(),
            5,
            "scans",
            ""),
        new BrokenPromise(
            9,
            "a disk that is empty each time votes under its old identity",
            new Defect(
                "NodeBoot.java",
                "Path root = data.root();",
                "Path root = data.root().resolve(\"disk-\" + System.nanoTime());"),
            1,
            Set.of(Kind.KILL),
            10,
            "linearizability",
            ""),
        new BrokenPromise(
            9,
            "a disk that was set back votes",
            new Defect(
                "membership/SetBackDetector.java", "!marks.history().contains(mark)", "false"),
            3,
            Set.of(Kind.SETBACK),
            15,
            "setback",
            "node-"),
        new BrokenPromise(
            10,
            "two nodes do not agree which shard has a key",
            new Defect(
                "routing/Router.java",
                "return view.state().sharding();",
                "var starts = new java.util.ArrayList<>(view.state().sharding().starts()); java.util.Collections.rotate(starts, self.equals(\"node-0\") ? 0 : 1); return Sharding.of(starts);"),
            2,
            Set.of(),
            5,
            "receipts",
            "register/"),
        new BrokenPromise(
            11,
            "a node that is silent is taken out of service until it is back",
            new Defect(
                "membership/Mover.java",
                "if (meta.own().filter(due.negate()).isPresent()) {",
                """
                if (meta.own().filter(due.negate()).isPresent()) {
                for (Member member : founding.members()) {
                  boolean silent =
                      peerCalls.replica(member, 0, 0) instanceof NextStep.Replica.Unknown;
                  meta.change(
                      Optional.empty(),
                      now -> {
                        var verbs = io.ringhold.server.cluster.Verbs.on(now, 0);
                        return silent
                            ? verbs.beginMaintenance(member.name())
                            : verbs.endMaintenance(member.name());
                      },
                      Deadline.in(TIMEOUT));
                }
                """),
            3,
            Set.of(Kind.PAUSE),
            12,
            "members",
            ""),
        new BrokenPromise(
            12,
            "a value with a time to live is gone at once",
            new Defect("shard/ShardMachine.java", ": nowMs + ttlMs", ": nowMs"),
            1,
            Set.of(),
            5,
            "linearizability",
            "ttl/"),
        new BrokenPromise(
            13,
            "a transaction commits without its checks",
            new Defect(
                "request/TransactionCall.java",
                "new Txn(checks, reads, writes)",
                "new Txn(writes.isEmpty() ? checks : List.of(), reads, writes)"),
            2,
            Set.of(),
            15,
            "lists",
            ""),
        new BrokenPromise(
            14,
            "each page of a snapshot shows the newest state",
            new Defect("request/Scan.java", "return cut == null", "return true"),
            2,
            Set.of(),
            15,
            "totals",
            "snapshot"));
  }
}
