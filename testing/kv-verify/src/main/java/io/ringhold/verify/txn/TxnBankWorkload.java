package io.ringhold.verify.txn;

import io.ringhold.verify.txn.TxnRecord.Kind;
import java.util.List;
import java.util.stream.IntStream;

/// A workload of cross-shard transfers and audits of all accounts. Balances may be negative.
final class TxnBankWorkload {
  static final String PREFIX = "bank/";
  static final List<String> ACCOUNTS =
      IntStream.range(10, 42).mapToObj(number -> PREFIX + number).toList();
  private static final long BALANCE = 1_000;
  static final long TOTAL = BALANCE * ACCOUNTS.size();
  private static final int AMOUNT_MAX = 100;
  private static final int PAGE_SIZE = 12;

  private TxnBankWorkload() {}

  /// Returns whether the accounts exist now.
  static boolean open(TxnWorkloadClient caller) {
    TxnRecord opening =
        caller.step(
            Kind.TRANSFER,
            draft -> {
              for (String account : ACCOUNTS) {
                draft.checks.put(account, TxnRecordBuilder.ABSENT);
                draft.puts.put(account, List.of(BALANCE));
              }
              caller.commit(draft);
            });
    return opening.isAcknowledged() || opening.note().equals("CONDITION_FAILED");
  }

  static TxnRecord transfer(TxnWorkloadClient caller) {
    int[] pair = caller.random.ints(0, ACCOUNTS.size()).distinct().limit(2).toArray();
    long amount = 1L + caller.random.nextInt(AMOUNT_MAX);
    return caller.step(
        Kind.TRANSFER,
        draft -> {
          add(caller, draft, ACCOUNTS.get(pair[0]), -amount);
          add(caller, draft, ACCOUNTS.get(pair[1]), amount);
          draft.writes.putAll(draft.puts);
          caller.commit(draft);
        });
  }

  private static void add(
      TxnWorkloadClient caller, TxnRecordBuilder draft, String account, long amount) {
    long balance = caller.get(draft, account).stream().mapToLong(number -> number).sum();
    draft.puts.put(account, List.of(balance + amount));
  }

  static TxnRecord audit(TxnWorkloadClient caller) {
    return caller.step(
        Kind.AUDIT,
        draft -> {
          draft.asks.addAll(ACCOUNTS);
          caller.commit(draft);
        });
  }

  static TxnRecord snapshot(TxnWorkloadClient caller) {
    return caller.step(
        Kind.SNAPSHOT,
        caller.random.nextBoolean()
            ? draft -> caller.snapshot(draft, PREFIX)
            : draft -> caller.snapshotInPages(draft, PREFIX, PAGE_SIZE));
  }
}
