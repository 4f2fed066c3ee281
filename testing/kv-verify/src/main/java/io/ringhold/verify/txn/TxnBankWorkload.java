package io.ringhold.verify.txn;

import io.ringhold.verify.txn.TxnRecord.Kind;
import java.util.List;
import java.util.stream.IntStream;

/// A workload of cross-shard transfers and audits of all accounts. Balances may be negative. The
/// bank also has coins that move between two keys each, so that the number of their keys never
/// changes.
final class TxnBankWorkload {
  static final String PREFIX = "bank/";
  static final List<String> ACCOUNTS =
      IntStream.range(10, 42).mapToObj(number -> PREFIX + number).toList();
  private static final long BALANCE = 1_000;
  static final long TOTAL = BALANCE * ACCOUNTS.size();
  private static final String COINS_PREFIX = "coin/";
  static final int COINS = 16;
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
              for (int coin = 0; coin < COINS; coin++) {
                draft.puts.put(heads(coin), List.of(1L));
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
          flip(client, draft, client.random.nextInt(COINS));
          draft.writes.putAll(draft.puts);
          client.commit(draft);
        });
  }

  private static void add(
      TxnWorkloadClient client, TxnRecordBuilder draft, String account, long amount) {
    long balance = client.get(draft, account).stream().mapToLong(number -> number).sum();
    draft.puts.put(account, List.of(balance + amount));
  }

  private static void flip(TxnWorkloadClient client, TxnRecordBuilder draft, int coin) {
    boolean isHeads = !client.get(draft, heads(coin)).isEmpty();
    draft.puts.put(heads(coin), isHeads ? List.of() : List.of(1L));
    draft.puts.put(COINS_PREFIX + "tails/" + coin, isHeads ? List.of(1L) : List.of());
  }

  private static String heads(int coin) {
    return COINS_PREFIX + "heads/" + coin;
  }

  /// Adds the balances up in SQL, without asking for a snapshot.
  static TxnRecord sum(TxnWorkloadClient client) {
    return client.step(Kind.SUM, draft -> draft.reads.put(PREFIX, client.sum(PREFIX)));
  }

  /// Counts the keys of the coins, without asking for a snapshot.
  static TxnRecord count(TxnWorkloadClient client) {
    return client.step(
        Kind.COUNT, draft -> draft.reads.put(COINS_PREFIX, List.of(client.count(COINS_PREFIX))));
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
