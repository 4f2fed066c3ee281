package io.ringhold.cli.backup;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.backup.BackupRate;
import io.ringhold.backup.Follower;
import io.ringhold.backup.LogShipper;
import io.ringhold.backup.Repository;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv backup follow`: streams all changes to the repository, for point-in-time restores.
@Command(
    name = "follow",
    header = "Copies all changes to the repository, until Ctrl-C.",
    description = "It also makes a backup if there is none yet, and after a gap in the log.")
final class BackupFollowCommand extends ClientCommand {
  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "The pause between two uploads (default: 5s).")
  private Duration every = Duration.ofSeconds(5);

  @Mixin private final RateOption rate = new RateOption();
  @Mixin private final RepositoryOption location = new RepositoryOption();

  BackupFollowCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    BackupRate rateLimit = rate.of(console);
    report("nothing has been uploaded yet");
    try (var repository = location.open(console);
        var client = connection.open();
        var follower =
            new Follower(client.options(), repository, rateLimit, BackupCommand.warnings(console));
        var thread = Executors.newSingleThreadExecutor()) {
      try {
        for (Future<?> checking = CompletableFuture.completedFuture(0); ; ) {
          boolean hasMore = upload(follower);
          if (checking.state() == Future.State.FAILED) {
            throw new IllegalStateException(checking.exceptionNow());
          }
          if (checking.isDone()) {
            checking = thread.submit(() -> ensureBackup(follower));
          }
          Thread.sleep(hasMore ? Duration.ZERO : every);
        }
      } finally {
        var _ = thread.shutdownNow();
      }
    }
  }

  private boolean ensureBackup(Follower follower) throws InterruptedException {
    Optional<Repository.Summary> made;
    try (var steps = new StepPrinter(console)) {
      made = follower.ensureBackup(steps);
    }
    // This goes to standard error, because programs expect one line for each upload in the output.
    made.ifPresent(backup -> console.say("kv: " + BackupCommand.text(backup)));
    return made.isPresent();
  }

  /// Uploads changes once. Returns whether more are waiting, or false after printing an I/O error.
  private boolean upload(Follower follower) throws InterruptedException {
    Follower.Uploaded uploaded;
    try {
      uploaded = follower.upload();
    } catch (IOException e) {
      console.say("kv: the newest changes are not stored yet; trying again: " + e.getMessage());
      report("the newest changes are not stored: " + e.getMessage());
      return false;
    }
    LogShipper.Shipped shipped = uploaded.shipped();
    String problem = uploaded.problem();
    long behindMs = Math.max(0, Duration.between(shipped.until(), Instant.now()).toMillis());
    printResult(
        Json.object()
            .with("until", shipped.until().toString())
            .with("changes", shipped.changes())
            .with("behind_ms", behindMs)
            .with("restorable", problem == null),
        "stored until %s, %d ms ago; new changes: %s%s"
            .formatted(
                shipped.until(),
                behindMs,
                Units.count(shipped.changes()),
                problem == null ? "" : "; not restorable yet: " + problem));
    console.flush();
    report(requireNonNullElse(problem, "restorable"));
    return shipped.more();
  }

  /// Replaces the file that a readiness probe reads. A failure only warns, because the uploads
  /// matter more, and the probe sees that the file is old.
  private void report(String status) {
    if (console.environment().get("RINGHOLD_BACKUP_STATUS_FILE") instanceof String file) {
      try {
        Path next = Files.writeString(Path.of(file + ".new"), status.replace('\n', ' ') + "\n");
        Files.move(next, Path.of(file), StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        console.say("kv: the status was not written to %s: %s".formatted(file, e.getMessage()));
      }
    }
  }
}
