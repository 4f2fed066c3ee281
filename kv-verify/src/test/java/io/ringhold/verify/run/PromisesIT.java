package io.ringhold.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.ReadLevel;
import io.ringhold.verify.Defect;
import io.ringhold.verify.Seeds;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.Kind;
import io.ringhold.verify.report.Summary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The negative controls of `kv verify`: for each promise of `docs/guarantees.md` a server that
/// breaks it, and the judge that must notice in a short run. That of the first one is `PowerCutIT`.
/// On demand, because it takes many minutes: `-Dringhold.promises=all`.
@EnabledIfSystemProperty(named = "ringhold.promises", matches = "all")
class PromisesIT {
  private static final int CLIENTS = 48;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  /// @param promise its number, and how the server breaks it
  /// @param faults without which nobody could see it
  /// @param judge the checker that must see it
  /// @param where what it must see it in: the beginning of a key, or a shard
  record Broken(
      String promise,
      Defect defect,
      int nodes,
      Set<Kind> faults,
      int seconds,
      String judge,
      String where) {
    @Override
    public String toString() {
      return promise;
    }
  }

  static List<Broken> promises() {
    return List.of(
        new Broken(
            "2: a node answers reads from a cache that is up to half a second old",
            new Defect(
                "raft/Replica.java",
                "Answer answer = answer(query);",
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
        new Broken(
            "3: a write is answered with the position of another one",
            new Defect(
                "shard/ShardMachine.java",
                "Written(receipt, firstVersion",
                "Written(new Receipt(shard, receipt.term(), receipt.index() ^ 1), firstVersion"),
            1,
            Set.of(),
            5,
            "versions",
            "shard"),
        new Broken(
            "4: a retried write is applied again",
            new Defect("shard/Sessions.java", "if (answer != null) {", "if (false) {"),
            1,
            Set.of(),
            5,
            "retries",
            ""),
        new Broken(
            "5: a write that is refused is applied",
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
        new Broken(
            "6: a node that does not lead answers by itself",
            new Defect(
                "wire/Requests.java",
                "case LEVEL_NOT_SET, LINEARIZABLE -> new ReadLevel.Linearizable();",
                "case LEVEL_NOT_SET, LINEARIZABLE -> new ReadLevel.Stale();"),
            2,
            Set.of(),
            5,
            "linearizability",
            "register/"),
        new Broken(
            "7: the beginning of a batch that is refused is applied",
            new Defect(
                "shard/ShardMachine.java",
                "return new Outcome.ConditionFailed(receipt, i, version);",
                "store.write(batch); return new Outcome.ConditionFailed(receipt, i, version);"),
            1,
            Set.of(),
            5,
            "banks",
            "bank/"),
        new Broken(
            "8: a scan leaves out a key each time that it asks a shard for more",
            new Defect(
                "routing/ScatterScan.java",
                "part.rows.addAll(page.rows());",
                "part.rows.addAll(page.more() ? page.rows().subList(1, page.rows().size()) : page.rows());"),
            1,
            Set.of(),
            5,
            "scans",
            ""),
        new Broken(
            "9: a disk that is empty each time votes under its old identity",
            new Defect(
                "NodeBoot.java",
                "Path root = data.root();",
                "Path root = data.root().resolve(\"disk-\" + System.nanoTime());"),
            1,
            Set.of(Kind.KILL),
            10,
            "linearizability",
            ""),
        new Broken(
            "10: two nodes do not agree which shard has a key",
            new Defect(
                "routing/Router.java",
                "return view.state().sharding();",
                "var starts = new java.util.ArrayList<>(view.state().sharding().starts()); java.util.Collections.rotate(starts, self.equals(\"node-0\") ? 0 : 1); return Sharding.of(starts);"),
            2,
            Set.of(),
            5,
            "receipts",
            "register/"),
        new Broken(
            "11: a node that is silent is taken out of service until it is back",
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
        new Broken(
            "12: a value with a time to live is gone at once",
            new Defect("shard/ShardMachine.java", ": nowMs + ttlMs", ": nowMs"),
            1,
            Set.of(),
            5,
            "linearizability",
            "ttl/"));
  }

  @ParameterizedTest
  @MethodSource("promises")
  void aServerThatBreaksAPromiseIsCaught(Broken broken) throws Exception {
    Path home = directory.resolve("home");
    broken.defect.build(home);
    String before = System.getProperty("ringhold.home", "..");
    System.setProperty("ringhold.home", home.toString());
    try {
      // A machine that is busy with other things needs longer.
      assertThat(isCaught(broken, broken.seconds) || isCaught(broken, 5 * broken.seconds)).isTrue();
    } finally {
      System.setProperty("ringhold.home", before);
    }
  }

  private boolean isCaught(Broken broken, int seconds) throws Exception {
    Files.createDirectories(directory.resolve(seconds + " s"));
    Summary summary = new Run(plan(broken, seconds), new Silent()).carryOut();
    System.out.printf(
        "PromisesIT, %s: %d operations in %d s, %s; %s%n",
        broken, summary.count(), seconds, summary.faults(), summary.judgement().byChecker());
    return summary.violations().stream()
        .anyMatch(violation ->
            violation.checker().equals(broken.judge)
                && violation.subject().startsWith(broken.where));
  }

  private Run.Plan plan(Broken broken, int seconds) {
    return new Run.Plan(
        "",
        null,
        broken.nodes,
        broken.nodes,
        Duration.ofSeconds(seconds),
        Seeds.next("PromisesIT") & 0xffff,
        broken.faults,
        CLIENTS,
        0,
        ReadLevel.LINEARIZABLE,
        directory.resolve(seconds + " s"));
  }

  private static final class Silent implements Run.Watcher {
    @Override
    public void phase(String what) {}

    @Override
    public void ended(Operation operation) {}
  }
}
