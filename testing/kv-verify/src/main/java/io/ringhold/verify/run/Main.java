package io.ringhold.verify.run;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.json.Json;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;

/// The entry point of `kv verify`. It handles signals and turns errors into exit codes.
public final class Main {
  /// Signals within this time count as one, as `timeout` signals both the process and its group.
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

  /// Installs handlers so that the first SIGINT or SIGTERM ends the run with a report, and a second
  /// exits. A shutdown hook would race with the hooks that kill the servers.
  private static EarlyStop bySignals() {
    var stop = new EarlyStop();
    onSignal("INT", () -> signalled(stop, INTERRUPTED));
    onSignal("TERM", () -> signalled(stop, TERMINATED));
    return stop;
  }

  /// Installs a signal handler. Reflection avoids javac's unsuppressible `sun.misc.Signal` warning.
  static void onSignal(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      var run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class));
      var handle = MethodHandles.dropArguments(run.bindTo(action), 0, signal);
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance(name),
              MethodHandleProxies.asInterfaceInstance(handler, handle));
    } catch (ReflectiveOperationException _) {
      // With -Xrs the JVM hands out no signals. Then one ends the run without a verdict.
    }
  }

  private static void signalled(EarlyStop stop, int exitCode) {
    if (stop.ask(System.nanoTime()).compareTo(SAME_SIGNAL) > 0) {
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
                report(
                    console,
                    json,
                    ExitCode.USAGE,
                    "USAGE",
                    e.getMessage() + " (see: kv verify --help)"))
            .setExecutionExceptionHandler((e, _, _) ->
                report(
                    console,
                    json,
                    e instanceof Failure failure ? failure.exitCode() : ExitCode.UNAVAILABLE,
                    "FAILURE",
                    e instanceof Failure ? String.valueOf(e.getMessage()) : e.toString()))
            .execute(arguments);
    console.flush();
    return exitCode;
  }

  private static int report(
      Console console, boolean json, int exitCode, String reason, String message) {
    String line = message.lines().findFirst().orElse("");
    var error =
        Json.object().with("exit_code", exitCode).with("reason", reason).with("message", line);
    console.say(json ? Json.object().with("error", error).toString() : "kv: " + line);
    return exitCode;
  }
}
