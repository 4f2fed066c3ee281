package io.ringhold.verify.run;

import io.ringhold.cli.console.Console;
import io.ringhold.cli.console.ExitCode;
import io.ringhold.cli.console.Failure;
import io.ringhold.cli.console.Json;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jline.utils.Signals;
import picocli.CommandLine;

/// The process behind `./kv verify`.
public final class Main {
  /// `timeout` and others send one wish twice: to the process, and to its group.
  private static final Duration SAME_SIGNAL = Duration.ofSeconds(1);

  private static final int INTERRUPTED = 128 + 2;
  private static final int TERMINATED = 128 + 15;

  private Main() {}

  public static void main(String[] arguments) {
    // Libraries log what they then also throw.
    Logger.getLogger("").setLevel(Level.OFF);
    Console console = Console.ofProcess();
    System.exit(run(console, new VerifyCommand(console, Main::bySignals), arguments));
  }

  /// Not by a shutdown hook, beside which those run that kill the servers. A second signal leaves
  /// it to them.
  private static Halt bySignals() {
    var halt = new Halt();
    Signals.register("INT", () -> signalled(halt, INTERRUPTED));
    Signals.register("TERM", () -> signalled(halt, TERMINATED));
    return halt;
  }

  private static void signalled(Halt halt, int exitCode) {
    if (halt.ask(System.nanoTime()).compareTo(SAME_SIGNAL) > 0) {
      System.exit(exitCode);
    }
  }

  static int run(Console console, String... arguments) {
    return run(console, new VerifyCommand(console), arguments);
  }

  static int run(Console console, VerifyCommand command, String... arguments) {
    boolean json = List.of(arguments).contains("--json");
    int exitCode =
        new CommandLine(command)
            .setUsageHelpWidth(100)
            .setParameterExceptionHandler((e, _) ->
                report(console, json, ExitCode.USAGE, e.getMessage() + " (see: kv verify --help)"))
            .setExecutionExceptionHandler((e, _, _) ->
                report(
                    console,
                    json,
                    e instanceof Failure failure ? failure.exitCode() : ExitCode.UNAVAILABLE,
                    e instanceof Failure ? String.valueOf(e.getMessage()) : e.toString()))
            .execute(arguments);
    console.flush();
    return exitCode;
  }

  private static int report(Console console, boolean json, int exitCode, String message) {
    String line = message.lines().findFirst().orElse("");
    var error = Json.object().with("exit_code", exitCode).with("message", line);
    console.say(json ? Json.object().with("error", error).toString() : "kv: " + line);
    return exitCode;
  }
}
