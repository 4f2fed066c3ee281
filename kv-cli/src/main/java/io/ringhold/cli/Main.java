package io.ringhold.cli;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.io.OutputStream;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The entry point of the `kv` command-line tool.
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Libraries log what they then also throw, with stack traces; people get one line from Cli.
    Logger.getLogger("").setLevel(Level.OFF);
    leaveOutUnusedParts();
    Console console = Console.ofProcess();
    Thread.setDefaultUncaughtExceptionHandler(
        (_, e) -> console.say("kv: the command may not have finished: " + Failure.reason(e)));
    if (console.environment().getOrDefault("KV_AOT", "").startsWith("-XX:AOTCacheOutput")) {
      warmUp(console);
    }
    int exitCode = new Cli(console).run(args);
    NetworkThreads.end();
    System.exit(exitCode);
  }

  private static void leaveOutUnusedParts() {
    // Netty would unpack its library for epoll into a temporary file at each start.
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    // For each command, picocli would look for Groovy and for converters of dates.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
  }

  /// Runs a `get` and a `scan`, so that the AOT cache, which this run creates, has their classes.
  private static void warmUp(Console console) {
    Console silent = console.with(console.in(), OutputStream.nullOutputStream());
    new Cli(silent).run("get", "greeting");
    new Cli(silent).run("scan", "--limit", "1", "--json");
  }
}
