package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Outcome;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// A workload that moves money between accounts of one shard in atomic batches, and scans all
/// accounts of its bank, or now and then of all banks.
final class BankWorkload implements Workload {
  private static final String ALL = "bank/";
  private static final int ACCOUNTS = 8;
  private static final int FOUNDING_BALANCE = 100;

  private final String prefix;

  BankWorkload(int number) {
    prefix = ALL + "{" + number + "}/";
  }

  @Override
  public void step(WorkloadClient client) {
    Random random = client.random();
    if (random.nextInt(200) == 0) {
      client.scan(ALL, random.nextBoolean());
    } else if (client.scan(prefix, random.nextBoolean())
        instanceof Outcome.Ok(var _, var _, var accounts, var _)) {
      if (accounts.isEmpty()) {
        found(client);
      } else if (accounts.size() == ACCOUNTS && random.nextInt(4) != 0) {
        transfer(client, accounts);
      }
    }
  }

  private void found(WorkloadClient client) {
    client.batch(
        IntStream.range(0, ACCOUNTS)
            .mapToObj(account ->
                new Action.Put(
                    prefix + account,
                    FOUNDING_BALANCE + " " + client.unique(),
                    Condition.IF_ABSENT))
            .toList());
  }

  private static void transfer(WorkloadClient client, List<Outcome.Found> accounts) {
    Random random = client.random();
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    int amount = 1 + random.nextInt(10);
    client.batch(
        List.of(
            changed(client, accounts.get(from), -amount),
            changed(client, accounts.get(to), amount)));
  }

  private static Action.Put changed(WorkloadClient client, Outcome.Found account, int by) {
    long balance = Long.parseLong(account.value().substring(0, account.value().indexOf(' ')));
    return new Action.Put(
        account.key(),
        balance + by + " " + client.unique(),
        Condition.ifVersion(account.version()));
  }
}
