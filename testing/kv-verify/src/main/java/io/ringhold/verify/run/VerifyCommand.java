package io.ringhold.verify.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ReadLevel;
import io.ringhold.tooling.connection.CredentialOptions;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import io.ringhold.verify.available.SiblingChecker;
import io.ringhold.verify.check.HistoryCheck;
import io.ringhold.verify.check.SplitHistory;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.HistoryReader;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.TruncatedHistory;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultPrerequisite;
import io.ringhold.verify.report.HtmlReport;
import io.ringhold.verify.report.RunSummary;
import io.ringhold.verify.report.SummaryJson;
import io.ringhold.verify.report.Verdict;
import io.ringhold.verify.txn.TxnFindings;
import io.ringhold.verify.txn.TxnWorkloadRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `kv verify`, which checks its options, starts a run and prints the verdict.
@Command(
    name = "kv verify",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    header = "Loads a new cluster, lets things go wrong, and judges every answer.",
    description = {
      "Servers of this checkout run on this machine; as root each has a network of its own, which can",
      "be cut. DIR gets history.jsonl, transactions.jsonl, faults.jsonl, summary.json and report.html.",
      "Ctrl-C or SIGTERM ends the faults and judges what there is; a second one ends it at once.",
      "",
      "Exit codes: 0 no contradiction, 1 violated, 2 usage, 3 the run shows nothing (VOID)."
    })
final class VerifyCommand implements Callable<Integer> {
  private static final int VIOLATIONS_SHOWN = 5;

  private final Console console;
  private final Supplier<EarlyStop> stops;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = {
        "Load the cluster there instead, in a keyspace of its own that is dropped at the end, and",
        "judge its answers while you do things to it. No faults are made."
      })
  private List<String> endpoints = List.of();

  @Option(
      names = "--until",
      paramLabel = "FILE",
      description = {
        "With --endpoints: end the load when you create this file. If --minutes pass first, the",
        "run is VOID."
      })
  private @Nullable Path until;

  @Option(
      names = "--mode",
      description = "strong (default), or available: judge an AVAILABLE keyspace.")
  private String mode = "strong";

  @Option(names = "--nodes", defaultValue = "3", description = "Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(names = "--shards", description = "At first. Default: 6, or 3 with the nemesis split.")
  private @Nullable Integer shards;

  @Option(names = "--minutes", defaultValue = "2", description = "Default: ${DEFAULT-VALUE}.")
  private double minutes;

  @Option(
      names = "--seed",
      description = "Of all choices (not of the timing). Default: another one each time.")
  private @Nullable Long seed;

  @Option(
      names = "--nemesis",
      split = ",",
      paramLabel = "KIND",
      description = {
        "kill, power, pause, partition, loss, slow, wipe, setback, membership, reopen, disk,",
        "clock, sessions, overload;",
        "all: those of these that are possible here; none: no faults;",
        "split, grow, replicas, lag and full, which are not part of all.",
        "A kind that you name must take place, or the run is VOID.",
        "Default: kill and pause, and as root also partition, loss and slow."
      })
  private List<String> nemesis = List.of();

  @Option(
      names = "--clients",
      defaultValue = "256",
      description = "Each has one request outstanding. Default: ${DEFAULT-VALUE}.")
  private int clients;

  @Option(
      names = "--rate",
      defaultValue = "0",
      description = "Operations per second at most; 0 = as many as they can. Default: 0.")
  private int rate;

  @Option(
      names = "--no-transactions",
      description = {
        "Leave out the workloads of transactions. Only then must a write explain each version of a",
        "shard."
      })
  private boolean noTransactions;

  @Option(
      names = "--transaction-clients",
      paramLabel = "N",
      description =
          "Further clients, which run transactions. Default: 2 for each 32 of --clients, and at least 4.")
  private @Nullable Integer transactionClients;

  @Option(
      names = "--restores",
      paramLabel = "N",
      defaultValue = "0",
      description = {
        "Make a backup and ship the log during the run. Then rebuild N random moments, and check",
        "the total of the bank in each. Default: 0."
      })
  private int restores;

  @Option(
      names = "--short-logs",
      description = {
        "Nodes keep little log and copy slowly, so that absences end in copies, and copies slow the",
        "writers."
      })
  private boolean shortLogs;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Default: target/verify/SEED of the checkout.")
  private @Nullable Path out;

  @Option(
      names = "--check",
      paramLabel = "FILE",
      description = {
        "Judge this history instead. Add --endpoints if others wrote to that cluster too."
      })
  private @Nullable Path check;

  @Option(
      names = "--stale-reads",
      hidden = true,
      description = "Reads ask for less than they are judged by; this must be found out.")
  private boolean staleReads;

  @Mixin private final JsonOption output = new JsonOption();

  @Mixin private final CredentialOptions credentials;

  /// Creates a command that installs no signal handlers, so its runs cannot be ended early.
  VerifyCommand(Console console) {
    this(console, EarlyStop::new);
  }

  /// Creates a command that takes an [EarlyStop] from `stops` at the beginning of each run.
  VerifyCommand(Console console, Supplier<EarlyStop> stops) {
    this.stops = stops;
    this.credentials = new CredentialOptions(console);
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (transactionClients != null
        && (transactionClients < 4
            || transactionClients > 256
            || noTransactions
            || mode.equals("available"))) {
      throw Failure.usage(
          "--transaction-clients is 4 to 256, and takes no --no-transactions or --mode available");
    }
    if (restores < 0 || restores > 1_000) {
      throw Failure.usage("--restores is 0 to 1000, not " + restores);
    }
    if (restores > 0
        && (noTransactions || mode.equals("available") || check != null || !endpoints.isEmpty())) {
      throw Failure.usage(
          "--restores takes no --no-transactions, --mode available, --check or --endpoints");
    }
    if (shortLogs && (mode.equals("available") || check != null || !endpoints.isEmpty())) {
      throw Failure.usage("--short-logs takes no --mode available, --check or --endpoints");
    }
    if (mode.equals("available")) {
      return runAvailable();
    }
    if (!mode.equals("strong")) {
      throw Failure.usage("--mode is strong or available, not '%s'".formatted(mode));
    }
    return check == null ? run() : check(check);
  }

  private int check(Path file) throws IOException {
    HistoryReader.Read read;
    try {
      read = HistoryReader.read(file);
    } catch (HistoryReader.MalformedException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
    List<Operation> history =
        read.cutOff() ? TruncatedHistory.whole(read.operations()) : read.operations();
    if (read.cutOff()) {
      console.say(
          "note: line %d of %s was cut off, so writes that were under way are missing; it is left out, with %d operations that may have seen them"
              .formatted(
                  read.operations().size() + 1, file, read.operations().size() - history.size()));
    }
    boolean alone = endpoints.isEmpty() && !Files.exists(file.resolveSibling(TxnFindings.FILE));
    HistoryCheck judgement =
        SplitHistory.is(history, shardsAtFirst()) || hadSplit(file.resolveSibling("faults.jsonl"))
            ? HistoryCheck.acrossSplits(history)
            : alone ? HistoryCheck.of(history) : HistoryCheck.amongOthers(history);
    if (output.json()) {
      console.line(
          Json.object()
              .with("operations", history.size())
              .with("keys", judgement.keys())
              .with("violations", judgement.violations().size())
              .with("undecided", judgement.undecided().size())
              .with("cut_off", read.cutOff()));
    } else {
      console.line(
          "%s operations on %s keys: %s violations, %d keys not decided"
              .formatted(
                  Units.count(history.size()),
                  Units.count(judgement.keys()),
                  Units.count(judgement.violations().size()),
                  judgement.undecided().size()));
      show(judgement.violations());
    }
    return judgement.violations().isEmpty()
        ? judgement.undecided().isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE
        : ExitCode.REFUSED;
  }

  private int run() throws IOException, InterruptedException {
    StrongRun.Plan plan = plan();
    Files.createDirectories(plan.out());
    if (plan.restores() > 0) {
      RunCleanup.delete(plan.out().resolve(StrongRun.BACKUP));
    }
    RunSummary summary;
    Map<String, Long> transactions;
    try (var progress = RunProgress.start(console, plan.length())) {
      announce(plan, progress);
      var run = new StrongRun(plan, progress, stop(progress));
      summary = run.carryOut();
      transactions = run.findings().figures();
    }
    Json.Struct json = SummaryJson.json(summary, transactions);
    Files.writeString(plan.out().resolve("summary.json"), json + "\n");
    Files.writeString(plan.out().resolve("report.html"), HtmlReport.of(summary, transactions));
    if (summary.verdict() == Verdict.OK) {
      RunCleanup.keepOnlyLogs(plan.out().resolve("servers"));
      if (plan.restores() > 0) {
        RunCleanup.delete(plan.out().resolve(StrongRun.BACKUP));
      }
    }
    if (output.json()) {
      console.line(json);
    } else {
      show(summary, transactions, plan.out());
    }
    return exitCode(summary.verdict());
  }

  private int runAvailable() throws IOException, InterruptedException {
    if (check != null || !endpoints.isEmpty() || rate != 0 || nodes < SiblingChecker.N) {
      throw Failure.usage(
          "--mode available needs 3 nodes or more, and takes no --check, --endpoints or --rate");
    }
    StrongRun.Plan plan = plan();
    Files.createDirectories(plan.out());
    AvailableRun.Result result;
    try (var progress = RunProgress.start(console, plan.length())) {
      announce(plan, progress);
      result = new AvailableRun(plan, progress, stop(progress)).carryOut();
    }
    Files.writeString(plan.out().resolve("summary.json"), result.json() + "\n");
    if (result.verdict() == Verdict.OK) {
      RunCleanup.delete(plan.out().resolve("servers"));
    }
    (output.json() ? List.of(result.json().toString()) : result.lines(VIOLATIONS_SHOWN))
        .forEach(console::line);
    return exitCode(result.verdict());
  }

  private EarlyStop stop(RunProgress progress) {
    EarlyStop stop = stops.get();
    stop.whenAsked(() ->
        progress.phase("ending early, with a report; a second signal ends at once, without one"));
    return stop;
  }

  private void announce(StrongRun.Plan plan, RunProgress progress) {
    FaultChoice faults = plan.faults();
    progress.phase(
        "seed %d; %s minutes; faults: %s; everything goes to %s"
            .formatted(plan.seed(), minutes, faults.words(), plan.out()));
    faults.leftOut().forEach(kinds -> progress.phase("left out: " + kinds));
    faults.unmet().forEach(kinds -> progress.phase("the run will be VOID for lack of " + kinds));
  }

  /// Returns `--shards`. The default is 6, but 3 with the split fault, as more shards slow joins.
  private int shardsAtFirst() {
    return requireNonNullElse(shards, nemesis.contains(FaultKind.SPLIT.word()) ? 3 : 6);
  }

  static boolean hadSplit(Path faults) throws IOException {
    String log = Files.exists(faults) ? new String(Files.readAllBytes(faults), UTF_8) : "";
    return FaultKind.SPLITTING.stream()
        .anyMatch(kind -> log.contains("\"kind\":\"" + kind.word() + "\""));
  }

  private static int exitCode(Verdict verdict) {
    return switch (verdict) {
      case OK -> ExitCode.OK;
      case VIOLATED -> ExitCode.REFUSED;
      case VOID -> ExitCode.UNAVAILABLE;
    };
  }

  private StrongRun.Plan plan() throws IOException, InterruptedException {
    if (nodes < 1 || nodes > 9) {
      throw Failure.usage("--nodes is 1 to 9, not " + nodes);
    }
    if (clients < 1 || clients > 4096) {
      throw Failure.usage("--clients is 1 to 4096, not " + clients);
    }
    if (minutes < 0.1) {
      throw Failure.usage("--minutes is at least 0.1, not " + minutes);
    }
    if (until != null && (endpoints.isEmpty() || Files.exists(until))) {
      throw Failure.usage("--until needs --endpoints, and a file that does not exist yet");
    }
    long chosen = seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed;
    Path directory = out == null ? console.home().resolve("target/verify/" + chosen) : out;
    RunCleanup.delete(directory.resolve("servers"));
    return new StrongRun.Plan(
        commit(),
        endpoints.isEmpty()
            ? null
            : credentials.in(KvClientOptions.to(endpoints.toArray(String[]::new))),
        nodes,
        shardsAtFirst(),
        Duration.ofMillis((long) (minutes * 60_000)),
        until,
        chosen,
        endpoints.isEmpty()
            ? FaultChoice.of(nemesis, FaultPrerequisite.here(nodes))
            : FaultChoice.exactly(Set.of()),
        clients,
        rate,
        staleReads ? ReadLevel.STALE : ReadLevel.LINEARIZABLE,
        noTransactions
            ? 0
            : requireNonNullElse(transactionClients, TxnWorkloadRunner.clientsBeside(clients)),
        restores,
        shortLogs,
        directory.toAbsolutePath().normalize());
  }

  /// Returns the commit of the checkout, or `unknown` outside of a checkout.
  private String commit() throws InterruptedException {
    try {
      var git =
          new ProcessBuilder("git", "describe", "--always", "--dirty")
              .directory(console.home().toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String said = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
      return git.waitFor() == 0 ? said : "unknown";
    } catch (IOException _) {
      return "unknown";
    }
  }

  private void show(RunSummary summary, Map<String, Long> transactions, Path directory) {
    show(summary.violations());
    summary.evidence().differences().forEach(line -> console.line("replicas differ: " + line));
    summary.reasons().forEach(reason -> console.line("void: " + reason));
    console.line(
        "%s operations (%.3f %% unknown, %.3f %% after resolving) in %s; longest pause of a shard's writes %s, with a majority in reach %s"
            .formatted(
                Units.count(summary.count()),
                100 * summary.unknownShare(),
                100 * summary.unresolvedShare(),
                Units.duration(summary.length()),
                Units.duration(summary.longestWritePause()),
                Units.duration(summary.longestStandstill())));
    if (!summary.standstillsByFault().isEmpty()) {
      console.line(
          summary.standstillsByFault().entrySet().stream()
              .map(kind -> kind.getKey() + " " + Units.duration(kind.getValue()))
              .collect(
                  Collectors.joining(
                      ", ", "longest pause with a majority in reach, by fault: ", "")));
    }
    summary.pauses().forEach(pause -> console.line(pause.inWords()));
    if (!transactions.isEmpty()) {
      console.line("transactions: " + transactions);
    }
    console.line("faults: " + summary.faults());
    summary.evidence().faultsLeftOut().forEach(kinds -> console.line("left out: " + kinds));
    if (!summary.notLookedAt().isEmpty()) {
      console.line("not looked at: " + String.join("; ", summary.notLookedAt()));
    }
    console.line(
        "%s: %s violations; %s"
            .formatted(
                summary.verdict(),
                Units.count(summary.violations().size()),
                directory.resolve("report.html")));
  }

  private void show(List<Violation> violations) {
    for (Violation violation : violations.stream().limit(VIOLATIONS_SHOWN).toList()) {
      console.line(
          "%s, %s: %s".formatted(violation.checker(), violation.subject(), violation.message()));
      violation.evidence().forEach(operation -> console.line("  " + operation));
    }
    if (violations.size() > VIOLATIONS_SHOWN) {
      console.line("... and %d more violations".formatted(violations.size() - VIOLATIONS_SHOWN));
    }
  }
}
