package io.ringhold.cli;

import io.ringhold.backup.BackupException;
import io.ringhold.cli.access.RoleCommand;
import io.ringhold.cli.access.UserCommand;
import io.ringhold.cli.backup.BackupCommand;
import io.ringhold.cli.backup.BackupExitCodes;
import io.ringhold.cli.bulk.ExportCommand;
import io.ringhold.cli.bulk.LoadCommand;
import io.ringhold.cli.cluster.HealthCommand;
import io.ringhold.cli.cluster.InfoCommand;
import io.ringhold.cli.cluster.KeyspaceCommand;
import io.ringhold.cli.cluster.MoveCommand;
import io.ringhold.cli.cluster.MovesCommand;
import io.ringhold.cli.cluster.NodeCommand;
import io.ringhold.cli.cluster.NodesCommand;
import io.ringhold.cli.cluster.RebalanceCommand;
import io.ringhold.cli.cluster.RecoverCommand;
import io.ringhold.cli.cluster.ReplicationCommand;
import io.ringhold.cli.cluster.ShardCommand;
import io.ringhold.cli.data.BatchCommand;
import io.ringhold.cli.data.CountCommand;
import io.ringhold.cli.data.DeleteCommand;
import io.ringhold.cli.data.GetCommand;
import io.ringhold.cli.data.IncrementCommand;
import io.ringhold.cli.data.LockCommand;
import io.ringhold.cli.data.PutCommand;
import io.ringhold.cli.data.ScanCommand;
import io.ringhold.cli.data.SetElementCommand;
import io.ringhold.cli.data.SqlCommand;
import io.ringhold.cli.data.TtlCommand;
import io.ringhold.cli.data.TxnCommand;
import io.ringhold.cli.data.WatchCommand;
import io.ringhold.cli.local.LocalCommand;
import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.shell.Commands;
import io.ringhold.cli.shell.ShellCommand;
import io.ringhold.cli.status.DigestCommand;
import io.ringhold.cli.status.ShardsCommand;
import io.ringhold.cli.status.StatusCommand;
import io.ringhold.cli.status.WhereCommand;
import io.ringhold.cli.store.ManifestCommand;
import io.ringhold.cli.store.StoreCommand;
import io.ringhold.cli.store.TableCommand;
import io.ringhold.cli.store.WalCommand;
import io.ringhold.client.KvException;
import io.ringhold.client.Receipt;
import io.ringhold.storage.StorageException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Runs one command and returns its exit code. Every error becomes one line on stderr, never a
/// stack trace.
public final class Cli {
  @Command(
      name = "kv",
      description = "Reads, writes and manages a Ringhold cluster, and runs one on this machine.",
      synopsisSubcommandLabel = "COMMAND",
      footer = {
        "",
        "Every command takes --help and --json. Without --endpoints kv uses RINGHOLD_ENDPOINTS, or",
        "the local cluster that was used last, or 127.0.0.1:7400.",
        "",
        "In a checkout, kv verify loads a cluster, injects faults and checks every answer.",
        "",
        "Exit codes: 0 done; 1 refused, not found or at risk; 2 wrong arguments or input;",
        "3 unavailable, nothing was changed; 4 the change may have been applied; 130 interrupted."
      })
  private static final class Root {}

  private static final List<String> EVERYDAY =
      List.of("put", "get", "del", "scan", "count", "increment", "ttl", "sql");

  private final Console console;
  private final CommandLine commands;
  private final Map<String, String> defaults;

  public Cli(Console console) {
    this(console, Map.of());
  }

  private Cli(Console console, Map<String, String> defaults) {
    this.defaults = defaults;
    this.console = console;
    commands = new CommandLine(new Root());
  }

  private Object everyday(String verb) {
    return switch (verb) {
      case "put" -> new PutCommand(console);
      case "get" -> new GetCommand(console);
      case "del" -> new DeleteCommand(console);
      case "scan" -> new ScanCommand(console);
      case "count" -> new CountCommand(console);
      case "increment" -> new IncrementCommand(console);
      case "ttl" -> new TtlCommand(console);
      case "sql" -> new SqlCommand(console);
      default -> throw new IllegalArgumentException(verb);
    };
  }

  private void addAllCommands() {
    EVERYDAY.forEach(verb -> commands.addSubcommand(everyday(verb)));
    SetElementCommand.all(console).forEach(commands::addSubcommand);
    commands
        .addSubcommand(new ShellCommand(console, new ForShell()))
        .addSubcommand(new WatchCommand(console))
        .addSubcommand(new LockCommand(console))
        .addSubcommand(BackupCommand.of(console))
        .addSubcommand(new BatchCommand(console))
        .addSubcommand(new TxnCommand(console))
        .addSubcommand(new LoadCommand(console, InstantSource.system()))
        .addSubcommand(new ExportCommand(console))
        .addSubcommand(new StatusCommand(console))
        .addSubcommand(new ShardsCommand(console))
        .addSubcommand(new WhereCommand(console))
        .addSubcommand(new DigestCommand(console))
        .addSubcommand(new HealthCommand(console))
        .addSubcommand(HealthCommand.inGroup(console))
        .addSubcommand(new InfoCommand(console))
        .addSubcommand(new NodesCommand(console))
        .addSubcommand(NodeCommand.of(console))
        .addSubcommand(new RebalanceCommand(console))
        .addSubcommand(new ReplicationCommand(console))
        .addSubcommand(new MovesCommand(console))
        .addSubcommand(new RecoverCommand(console))
        .addSubcommand(MoveCommand.of(console))
        .addSubcommand(ShardCommand.of(console))
        .addSubcommand(KeyspaceCommand.of(console))
        .addSubcommand(RoleCommand.of(console))
        .addSubcommand(UserCommand.of(console))
        .addSubcommand(LocalCommand.of(console))
        .addSubcommand(new StoreCommand(console))
        .addSubcommand(TableCommand.of(console))
        .addSubcommand(new ManifestCommand(console))
        .addSubcommand(new WalCommand(console))
        .addSubcommand(new CompletionCommand(console, commands.getCommandSpec()))
        .addSubcommand(new VersionCommand(console));
    CommandGroups.install(commands);
  }

  /// Sets up picocli, and returns the arguments in the order that it needs. If they call a frequent
  /// command, such as `get`, no other is registered: registering all takes longer than a get.
  private String[] prepareFor(List<String> arguments) {
    String verb = LeadingOptions.verb(arguments);
    if (EVERYDAY.contains(verb)) {
      commands.addSubcommand(everyday(verb));
    } else {
      addAllCommands();
    }
    commands
        // A value may begin with @.
        .setExpandAtFiles(false)
        // The options of the shell come back as defaults, in which picocli would replace ${x}.
        .setInterpolateVariables(false)
        .setDefaultValueProvider(this::defaultOf)
        .registerConverter(Duration.class, Arguments::duration)
        .registerConverter(Receipt.class, Arguments::receipt)
        .registerConverter(long.class, Arguments::count)
        .registerConverter(Long.class, Arguments::count)
        .registerConverter(int.class, Arguments::smallCount)
        .registerConverter(Integer.class, Arguments::smallCount)
        .setUsageHelpWidth(100)
        .setExecutionStrategy(this::execute)
        .setParameterExceptionHandler(this::misused)
        .setExecutionExceptionHandler((e, command, parsed) -> failed(e, parsed));
    addHelp(commands);
    return LeadingOptions.moved(arguments, commands.getCommandSpec()).toArray(String[]::new);
  }

  /// Returns the default that `kv shell` sets for an option, or null. The `--keyspace` of the shell
  /// does not apply to `kv role`.
  private @Nullable String defaultOf(ArgSpec argument) {
    return argument instanceof OptionSpec option
            && !(option.longestName().equals("--keyspace")
                && option.command().qualifiedName().startsWith("kv role"))
        ? defaults.get(option.longestName())
        : null;
  }

  private final class ForShell implements Commands {
    @Override
    public int run(Console console, Map<String, String> defaults, List<String> arguments) {
      return new Cli(console, defaults).runChecked(arguments);
    }

    @Override
    public Optional<ParseResult> parse(List<String> arguments) {
      var cli = new Cli(console);
      try {
        return Optional.of(cli.commands.parseArgs(cli.prepareFor(arguments)));
      } catch (ParameterException _) {
        return Optional.empty();
      }
    }

    @Override
    public CommandSpec describe() {
      return commands.getCommandSpec();
    }
  }

  private static void addHelp(CommandLine command) {
    command.addMixin("help", new HelpOption());
    // A command is listed once for each of its names.
    command.getSubcommands().values().stream().distinct().forEach(Cli::addHelp);
  }

  public int run(String... arguments) {
    Optional<String> unreadable = Arguments.notUtf8(arguments);
    if (unreadable.isPresent()) {
      console.say("kv: " + unreadable.get());
      return ExitCode.USAGE;
    }
    return runChecked(List.of(arguments));
  }

  private int runChecked(List<String> arguments) {
    int exitCode = commands.execute(prepareFor(arguments));
    try {
      console.flush();
      return exitCode;
    } catch (UncheckedIOException e) {
      return exitCode == ExitCode.OK ? failed(e, commands.getParseResult()) : exitCode;
    }
  }

  private int execute(ParseResult parsed) {
    ParseResult innermost = innermost(parsed);
    CommandLine command = innermost.commandSpec().commandLine();
    if (innermost.hasMatchedOption("--help")) {
      command.setInterpolateVariables(true); // for ${DEFAULT-VALUE}
      console.write(Utf8.bytes(command.getUsageMessage()));
      return ExitCode.OK;
    }
    if (!command.getSubcommands().isEmpty()) {
      console.say(command.getUsageMessage());
      return ExitCode.USAGE;
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static ParseResult innermost(ParseResult parsed) {
    return parsed.hasSubcommand() ? innermost(parsed.subcommand()) : parsed;
  }

  private int misused(ParameterException e, String[] arguments) {
    String command = e.getCommandLine().getCommandSpec().qualifiedName();
    boolean json = List.of(arguments).contains("--json");
    return report(json, ExitCode.USAGE, "USAGE", mistake(e) + " (see: " + command + " --help)");
  }

  private static String mistake(ParameterException e) {
    if (!(e instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()
        || e.getCommandLine().getSubcommands().isEmpty()) {
      return message(e);
    }
    String word = Utf8.visible(Utf8.bytes(unmatched.getUnmatched().getFirst()));
    return word.startsWith("-")
        ? "the option " + word + " needs a command before it"
        : "there is no command '" + word + "'";
  }

  private int failed(Exception e, ParseResult parsed) {
    boolean json = innermost(parsed).hasMatchedOption("--json");
    Throwable problem = e instanceof UncheckedIOException ? e.getCause() : e;
    return switch (problem) {
      case KvException kv -> report(json, ExitCode.of(kv.kind()), kv.reason(), message(kv));
      case InterruptedException _ ->
          report(
              json,
              ExitCode.INDETERMINATE,
              "INTERRUPTED",
              "interrupted; what the command has changed or started stays so");
      case BackupException backup ->
          report(json, BackupExitCodes.of(console).refused(), "BACKUP", message(backup));
      case StorageException storage -> report(json, ExitCode.REFUSED, "STORAGE", message(storage));
      case Failure failure -> report(json, failure.exitCode(), "FAILURE", message(failure));
      // The reader of a pipe has closed it, as in `kv scan | head`.
      case IOException io when message(io).startsWith("Broken pipe") -> ExitCode.OK;
      case FileSystemException file -> report(json, ExitCode.USAGE, "FILE", Failure.reason(file));
      case IOException io -> report(json, ExitCode.REFUSED, "IO", Failure.reason(io));
      case null, default ->
          report(
              json,
              ExitCode.REFUSED,
              "DEFECT",
              "this is a bug in kv, please report it with your command: " + Failure.reason(e));
    };
  }

  private int report(boolean json, int exitCode, String reason, String message) {
    if (json || defaults.containsKey("--json")) {
      var error =
          Json.object().with("exit_code", exitCode).with("reason", reason).with("message", message);
      console.say(Json.object().with("error", error).toString());
    } else {
      console.say("kv: " + message);
    }
    return exitCode;
  }

  /// Returns the first line of an error's message. Libraries add details for programmers below it.
  private static String message(Throwable e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }
}
