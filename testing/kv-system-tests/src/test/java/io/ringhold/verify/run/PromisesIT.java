package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.ReadLevel;
import io.ringhold.fixtures.Seeds;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.report.RunSummary;
import io.ringhold.verify.txn.TxnWorkloadRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The negative controls of `kv verify`: for each promise of `docs/guarantees.md` a server that
/// breaks it, and the judge that must notice in a short run. That of the first one is `PowerCutIT`.
/// `-Dringhold.promises=2,3` chooses some.
@Tag("soak")
class PromisesIT {
  private static final int CLIENTS = 48;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  static List<BrokenPromise> promises() {
    return BrokenPromise.chosen(System.getProperty("ringhold.promises", "all"));
  }

  @ParameterizedTest
  @MethodSource("promises")
  void aServerThatBreaksAPromiseIsCaught(BrokenPromise broken) throws Exception {
    Path home = directory.resolve("home");
    broken.defect().build(home);
    String before = System.getProperty("ringhold.home", "../..");
    System.setProperty("ringhold.home", home.toString());
    try {
      // A machine that is busy with other things needs longer.
      assertThat(isCaught(broken, broken.seconds()) || isCaught(broken, 5 * broken.seconds()))
          .isTrue();
    } finally {
      System.setProperty("ringhold.home", before);
    }
  }

  private boolean isCaught(BrokenPromise broken, int seconds) throws Exception {
    Files.createDirectories(directory.resolve(seconds + " s"));
    RunSummary summary =
        new StrongRun(plan(broken, seconds), new Silent(), new EarlyStop()).carryOut();
    System.out.printf(
        "PromisesIT, %s: %d operations in %d s, %s; %s%n",
        broken, summary.count(), seconds, summary.faults(), summary.judgement().byChecker());
    return summary.violations().stream()
        .anyMatch(violation ->
            violation.checker().equals(broken.judge())
                && violation.subject().startsWith(broken.where()));
  }

  private StrongRun.Plan plan(BrokenPromise broken, int seconds) {
    return new StrongRun.Plan(
        "",
        null,
        broken.nodes(),
        broken.nodes(),
        Duration.ofSeconds(seconds),
        null,
        Seeds.next("PromisesIT") & 0xffff,
        FaultChoice.exactly(broken.faults()),
        CLIENTS,
        0,
        ReadLevel.LINEARIZABLE,
        broken.needsTransactions() ? TxnWorkloadRunner.clientsBeside(CLIENTS) : 0,
        0,
        false,
        directory.resolve(seconds + " s"));
  }

  private static final class Silent implements StrongRun.Watcher {
    @Override
    public void phase(String what) {}

    @Override
    public void ended(Operation operation) {}
  }
}
