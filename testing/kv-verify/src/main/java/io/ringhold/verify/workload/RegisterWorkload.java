package io.ringhold.verify.workload;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Outcome;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// A workload of puts, deletes, conditional writes and reads at all levels on one hot key.
final class RegisterWorkload implements Workload {
  private static final int AGE_MILLIS_MAX = 1_000;

  private final String key;

  /// The key's version as last seen by any client, or 0 if absent. Conditional writes expect it.
  private volatile long lastSeen;

  private volatile @Nullable Receipt lastReceipt;

  RegisterWorkload(int number) {
    key = "register/" + number;
  }

  @Override
  public void step(WorkloadClient client) {
    Random random = client.random();
    int dice = random.nextInt(100);
    if (dice < 30) {
      note(client.get(key));
    } else if (dice < 42) {
      var _ = client.get(key, weaker(random));
    } else if (dice < 65) {
      note(client.put(key, value(client), Condition.NONE));
    } else if (dice < 90) {
      note(client.put(key, value(client), expectation()));
    } else {
      Condition condition = random.nextBoolean() ? Condition.NONE : expectation();
      if (client.delete(key, condition) instanceof Outcome.Ok) {
        lastSeen = 0;
      }
    }
  }

  private static String value(WorkloadClient client) {
    return client.unique() + "-".repeat(client.random().nextInt(100));
  }

  private ReadLevel weaker(Random random) {
    Receipt receipt = lastReceipt;
    return switch (random.nextInt(3)) {
      case 0 -> ReadLevel.STALE;
      case 1 -> ReadLevel.bounded(Duration.ofMillis(random.nextInt(AGE_MILLIS_MAX)));
      default -> receipt == null ? ReadLevel.STALE : ReadLevel.session(receipt);
    };
  }

  private Condition expectation() {
    long version = lastSeen;
    return version == 0 ? Condition.IF_ABSENT : Condition.ifVersion(version);
  }

  private void note(Outcome outcome) {
    // Not the version that a refusal names: whose value it is, a checker could not tell.
    if (outcome instanceof Outcome.Ok(var receipt, var versions, var entries, var _)) {
      lastReceipt = receipt;
      lastSeen =
          !versions.isEmpty()
              ? versions.getFirst()
              : entries.isEmpty() ? 0 : entries.getFirst().version();
    }
  }
}
