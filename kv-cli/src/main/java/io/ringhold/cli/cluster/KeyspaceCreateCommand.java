package io.ringhold.cli.cluster;

import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    header = "Creates a keyspace.",
    description = {
      "An AVAILABLE keyspace takes writes without a majority: see docs/use/available.md. The default for N",
      "is the cluster's number of replicas. The default for R and for W is a majority of N. You cannot",
      "change the mode or the policy later."
    })
final class KeyspaceCreateCommand extends ChangeCommand<Keyspace> {
  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Option(names = "--mode", paramLabel = "MODE", description = "strong (default) or available.")
  private String mode = "strong";

  @Option(
      names = "--policy",
      paramLabel = "POLICY",
      description =
          "For concurrent writes: siblings (default), counter, add_wins_set or last_write_wins_may_lose_data.")
  private @Nullable String policy;

  @Mixin private final KeyspaceCommand.QuorumOptions quorums = new KeyspaceCommand.QuorumOptions();
  @Mixin private final KeyspaceCommand.LimitOptions limits = new KeyspaceCommand.LimitOptions();

  KeyspaceCreateCommand(Console console) {
    super(console);
  }

  @Override
  protected Keyspace make(KvAdmin admin, long epoch) {
    if (mode.equalsIgnoreCase("available")) {
      return admin.createAvailableKeyspace(
          name, limits.limits(), policy(), quorums.quorums(), epoch);
    }
    if (!mode.equalsIgnoreCase("strong")) {
      throw Failure.usage("--mode is strong or available, not '%s'".formatted(mode));
    }
    if (policy != null || quorums.areGiven()) {
      throw Failure.usage(
          "in a STRONG keyspace every write waits for a majority; --n, --r, --w and --policy need --mode available");
    }
    return admin.createKeyspace(name, limits.limits(), epoch);
  }

  private Keyspace.Policy policy() {
    String asked = Objects.requireNonNullElse(policy, "siblings");
    return Stream.of(Keyspace.Policy.values())
        .filter(one -> one != Keyspace.Policy.UNRECOGNIZED && one.name().equalsIgnoreCase(asked))
        .findFirst()
        .orElseThrow(() ->
            Failure.usage(
                "there is no policy '%s' (see: kv keyspace create --help)".formatted(asked)));
  }

  @Override
  protected Json json(Keyspace made) {
    return KeyspaceCommand.json(made);
  }

  @Override
  protected String line(Keyspace made) {
    return KeyspaceCommand.line(made);
  }
}
