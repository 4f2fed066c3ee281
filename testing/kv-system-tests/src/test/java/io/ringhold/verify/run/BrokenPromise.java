package io.ringhold.verify.run;

import io.ringhold.verify.Defect;
import io.ringhold.verify.nemesis.FaultKind;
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
    Set<FaultKind> faults,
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
            Defect.CACHED_READS,
            1,
            Set.of(),
            5,
            "linearizability",
            "register/"),
        new BrokenPromise(
            3,
            "a write is answered with the position of another one",
            Defect.WRONG_RECEIPT,
            1,
            Set.of(),
            5,
            "versions",
            "shard"),
        new BrokenPromise(
            4,
            "a retried write is applied again",
            Defect.RETRY_APPLIED_AGAIN,
            1,
            Set.of(),
            5,
            "retries",
            ""),
        new BrokenPromise(
            5,
            "a write that is refused is applied",
            Defect.REFUSED_WRITE_APPLIED,
            1,
            Set.of(),
            5,
            "provenance",
            "register/"),
        new BrokenPromise(
            6,
            "a node that does not lead answers by itself",
            Defect.STALE_FOLLOWER_READS,
            2,
            Set.of(),
            5,
            "linearizability",
            "register/"),
        new BrokenPromise(
            7,
            "the beginning of a batch that is refused is applied",
            Defect.PARTIAL_BATCH,
            1,
            Set.of(),
            5,
            "banks",
            "bank/"),
        new BrokenPromise(
            8,
            "a scan leaves out a key each time that it asks a shard for more",
            Defect.SCAN_SKIPS_KEYS,
            1,
            Set.of(),
            5,
            "scans",
            ""),
        new BrokenPromise(
            9,
            "a disk that is empty each time votes under its old identity",
            Defect.EMPTY_DISK_VOTES,
            1,
            Set.of(FaultKind.KILL),
            10,
            "linearizability",
            ""),
        new BrokenPromise(
            9,
            "a disk that was set back votes",
            Defect.ROLLED_BACK_DISK_VOTES,
            3,
            Set.of(FaultKind.SETBACK),
            15,
            "setback",
            "node-"),
        new BrokenPromise(
            10,
            "two nodes do not agree which shard has a key",
            Defect.INCONSISTENT_ROUTING,
            2,
            Set.of(),
            5,
            "receipts",
            "register/"),
        new BrokenPromise(
            11,
            "a node that is silent is taken out of service until it is back",
            Defect.SILENT_NODE_EVICTED,
            3,
            Set.of(FaultKind.PAUSE),
            12,
            "members",
            ""),
        new BrokenPromise(
            12,
            "a value with a time to live is gone at once",
            Defect.IMMEDIATE_EXPIRY,
            1,
            Set.of(),
            5,
            "linearizability",
            "ttl/"),
        new BrokenPromise(
            13,
            "a transaction commits without its checks",
            Defect.UNCHECKED_TRANSACTION,
            2,
            Set.of(),
            15,
            "lists",
            ""),
        new BrokenPromise(
            14,
            "each page of a snapshot shows the newest state",
            Defect.UNPINNED_SNAPSHOT,
            2,
            Set.of(),
            15,
            "totals",
            "snapshot"),
        new BrokenPromise(
            15,
            "a count takes no snapshot",
            Defect.NO_DEFAULT_SNAPSHOT,
            2,
            Set.of(),
            15,
            "totals",
            "count"));
  }
}
