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

  /// Tries to create the accounts, and returns whether they exist.
  static boolean open(TxnWorkloadClient client) {
    TxnRecord opening =
        client.step(
            Kind.TRANSFER,
            draft -> {
              for (String account : ACCOUNTS) {
                draft.checks.put(account, TxnRecordBuilder.ABSENT);
                draft.puts.put(account, List.of(BALANCE));
              }
              client.commit(draft);
            });
    return opening.isAcknowledged() || opening.note().equals("CONDITION_FAILED");
  }

  static TxnRecord transfer(TxnWorkloadClient client) {
    int[] pair = client.random.ints(0, ACCOUNTS.size()).distinct().limit(2).toArray();
    long amount = 1L + client.random.nextInt(AMOUNT_MAX);
    return client.step(
        Kind.TRANSFER,
        draft -> {
          add(client, draft, ACCOUNTS.get(pair[0]), -amount);
          add(client, draft, ACCOUNTS.get(pair[1]), amount);
          draft.writes.putAll(draft.puts);
          client.commit(draft);
        });
  }

  private static void add(
      TxnWorkloadClient client, TxnRecordBuilder draft, String account, long amount) {
    long balance = client.get(draft, account).stream().mapToLong(number -> number).sum();
    draft.puts.put(account, List.of(balance + amount));
  }

  static TxnRecord audit(TxnWorkloadClient client) {
    return client.step(
        Kind.AUDIT,
        draft -> {
          draft.asks.addAll(ACCOUNTS);
          client.commit(draft);
        });
  }

  static TxnRecord snapshot(TxnWorkloadClient client) {
    return client.step(
        Kind.SNAPSHOT,
        client.random.nextBoolean()
            ? draft -> client.snapshot(draft, PREFIX)
            : draft -> client.snapshotInPages(draft, PREFIX, PAGE_SIZE));
  }
}
