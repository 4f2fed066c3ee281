package io.ringhold.cli.command;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.cli.console.Console;
import io.ringhold.cli.console.ExitCode;
import io.ringhold.cli.console.Failure;
import io.ringhold.cli.console.Interruption;
import io.ringhold.cli.console.Utf8;
import io.ringhold.client.KvClient;
import io.ringhold.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lock",
    header = "Waits for a lock, and runs a command while it holds it.",
    description = {
      "Example: kv lock jobs -- ./worker",
      "The command gets $RINGHOLD_FENCE, for kv put --fence. kv exits with its exit code.",
      "If the lock is lost, kv kills the command and exits 4."
    })
public final class LockCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(index = "0", paramLabel = "NAME", description = "The key that stands for the lock.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments.")
  private List<String> command = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "How long others wait if kv dies (default: 15s).")
  private Duration ttl = Duration.ofSeconds(15);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Exit 1 if the lock is not free within this time (default: no limit).")
  private @Nullable Duration wait;

  @Option(
      names = "--holder",
      paramLabel = "TEXT",
      description = "What kv get NAME shows (default: $HOSTNAME and the process id).")
  private String holder;

  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  /// The command and its children, also those that have lost their parent since it was asked to
  /// stop.
  private final Set<ProcessHandle> family = new LinkedHashSet<>(); // parents first

  public LockCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
    holder =
        console.environment().getOrDefault("HOSTNAME", "process")
            + " "
            + ProcessHandle.current().pid();
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open();
        Lease lease = acquire(client)) {
      Process process = start(lease);
      var guard = Thread.startVirtualThread(() -> killAtEnd(lease, process));
      // The lease is renewed while the command shuts down.
      try (var _ = Interruption.then(() -> stopAndRelease(process, lease))) {
        int exitCode = process.waitFor();
        if (!lease.isHeld()) {
          guard.join();
          throw Failure.of(
              ExitCode.INDETERMINATE,
              "the lock %s was lost, so kv killed the command; its work may be unfinished"
                  .formatted(name));
        }
        return exitCode;
      } finally {
        stop(process);
      }
    }
  }

  private Lease acquire(KvClient client) {
    Optional<Lease> lease =
        client.tryAcquire(
            keyspace.name(),
            name,
            Utf8.bytes(holder),
            ttl,
            requireNonNullElse(wait, Duration.ZERO));
    if (lease.isPresent() || wait != null) {
      return lease.orElseThrow(() ->
          Failure.refused(
              "the command was not run, because the lock is taken; to see by whom: kv get "
                  + name));
    }
    if (!connection.json()) {
      console.say("kv: waiting for the lock; to see who holds it: kv get " + name);
    }
    return client.acquire(keyspace.name(), name, Utf8.bytes(holder), ttl);
  }

  private Process start(Lease lease) {
    var builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("RINGHOLD_FENCE", lease.fence().toString());
    try {
      return builder.start();
    } catch (IOException e) {
      throw Failure.usage(String.valueOf(e.getMessage()));
    }
  }

  private synchronized List<ProcessHandle> family(Process process) {
    family.add(process.toHandle());
    if (process.isAlive()) {
      process.descendants().forEach(family::add);
    }
    return List.copyOf(family);
  }

  private void stop(Process process) {
    List<ProcessHandle> all = family(process);
    all.forEach(ProcessHandle::destroy);
    process.onExit().join();
    all.forEach(ProcessHandle::destroyForcibly);
  }

  /// The next holder may already run, so there is no time for a clean shutdown.
  private void killAtEnd(Lease lease, Process process) {
    try {
      lease.awaitEnd();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    family(process).forEach(ProcessHandle::destroyForcibly);
  }

  private void stopAndRelease(Process process, Lease lease) {
    try (lease) {
      stop(process);
    }
  }
}
