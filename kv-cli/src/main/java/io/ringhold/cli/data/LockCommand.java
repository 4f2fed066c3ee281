package io.ringhold.cli.data;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.lock.CallerEnvironment;
import io.ringhold.cli.lock.Keeper;
import io.ringhold.cli.lock.Keeper.Ending;
import io.ringhold.cli.lock.Launch;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.KvClient;
import io.ringhold.client.Lease;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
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
      "If the lock is lost, kv kills the command and exits 4.",
      "No process that the command starts outlives the lock."
    })
public final class LockCommand extends ClientCommand {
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

  public LockCommand(Console console) {
    super(console);
    holder =
        console.environment().getOrDefault("HOSTNAME", "process")
            + " "
            + ProcessHandle.current().pid();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    var released = new Semaphore(0);
    try (var client = connection.open();
        var keeper = Keeper.start()) {
      Lease lease = acquire(client);
      // The lease is renewed while the command shuts down.
      try (var _ =
          Interruption.then(() -> {
            keeper.terminate();
            released.acquireUninterruptibly();
          })) {
        return run(keeper, lease, client.clusterId());
      } finally {
        // If it was not released, the command may still run, so closing the client must not free
        // it.
        lease.abandon();
      }
    } finally {
      released.release();
    }
  }

  private int run(Keeper keeper, Lease lease, String clusterId)
      throws IOException, InterruptedException {
    var launch =
        new Launch(
            command.stream().map(Utf8::bytes).toList(),
            CallerEnvironment.with(
                Map.of(
                    FenceOption.FENCE,
                    lease.fence().toString(),
                    FenceOption.FENCE_CLUSTER,
                    clusterId),
                console.environment()),
            ttl);
    Ending ending = keeper.run(launch, lease::remaining);
    boolean held = lease.isHeld();
    if (!(ending instanceof Ending.Abandoned)) {
      lease.close();
    }
    return switch (ending) {
      case Ending.Exited(var code) when held -> code;
      case Ending.Exited _, Ending.LockLost _ ->
          throw Failure.of(
              ExitCode.INDETERMINATE,
              "the lock %s was lost, so kv killed the command; its work may be unfinished"
                  .formatted(name));
      case Ending.NotStarted(var reason) ->
          throw Failure.usage("cannot run %s: %s".formatted(command.getFirst(), reason));
      case Ending.Abandoned _ ->
          throw Failure.of(
              ExitCode.INDETERMINATE,
              "the keeper of the command has died, so kv killed the command; its work may be unfinished. Look for processes that it has left: the lock %s is free in %s"
                  .formatted(name, Units.duration(ttl)));
    };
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
}
