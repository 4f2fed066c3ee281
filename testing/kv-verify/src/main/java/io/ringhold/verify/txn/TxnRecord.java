package io.ringhold.verify.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// One entry of the transaction history: a transaction, snapshot, restore or plain request. Every
/// value is a list of numbers; an absent key has the empty one.
///
/// @param note the reason of an error, or the moment of a restore
/// @param reads what the keys held before its own writes
/// @param writes the elements that it appends to a list, or the new balance of an account
/// @param shards the least number of shards that its keys span; 0 unless it is an answered `Txn`
record TxnRecord(
    Kind kind,
    long startNanos,
    long endNanos,
    Outcome outcome,
    String note,
    Map<String, List<Long>> reads,
    Map<String, List<Long>> writes,
    int shards) {
  enum Kind {
    TRANSFER,
    /// A transaction that reads all bank accounts, so that their total can be checked.
    AUDIT,
    SNAPSHOT,
    /// A plain SQL sum of all accounts. Its one read is the result.
    SUM,
    /// A plain count of the bank's coins. Its one read is the result.
    COUNT,
    RESTORE,
    FINAL_BANK,
    LISTS,
    /// A get, and perhaps a conditional put, of one list, outside of any transaction.
    PLAIN,
    FINAL_LISTS;

    boolean isOfLists() {
      return this == LISTS || this == PLAIN || this == FINAL_LISTS;
    }

    boolean readsAllAccounts() {
      return this == AUDIT || this == SNAPSHOT || this == RESTORE || this == FINAL_BANK;
    }
  }

  enum Outcome {
    OK,
    /// The transaction was certainly not applied.
    FAILED,
    UNKNOWN,
    /// The transaction committed, but a resend with the same request id got another response.
    TWO_ANSWERS
  }

  boolean isAcknowledged() {
    return outcome == Outcome.OK || outcome == Outcome.TWO_ANSWERS;
  }

  static List<Long> numbers(byte[] value) {
    return Stream.of(new String(value, UTF_8).split(",", -1)).map(Long::valueOf).toList();
  }

  static byte[] value(List<Long> numbers) {
    return numbers.stream().map(String::valueOf).collect(joining(",")).getBytes(UTF_8);
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /// Returns "line N", the place in `transactions.jsonl` of the record with this zero-based index.
  static String line(int index) {
    return "line " + (index + 1);
  }

  Json json() {
    return Json.object()
        .with("kind", word(kind))
        .with("start", startNanos)
        .with("end", endNanos)
        .with("outcome", word(outcome))
        .with("note", note)
        .with("reads", json(reads))
        .with("writes", json(writes))
        .with("shards", shards);
  }

  private static Json json(Map<String, List<Long>> values) {
    var struct = Json.sorted();
    values.forEach((key, numbers) -> struct.with(key, new String(value(numbers), UTF_8)));
    return struct;
  }
}
