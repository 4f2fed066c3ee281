package io.ringhold.cli.lock;

import static java.util.Objects.requireNonNull;

import io.ringhold.tooling.console.Failure;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Starts and controls the [KeeperProcess] that supervises the user's command for `kv lock`.
public final class Keeper implements AutoCloseable {
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(50);
  private static final int HEARTBEATS_PER_REFRESH = 20;

  /// The longest usable path of a temporary directory, as a Unix socket's path has only 104 bytes.
  private static final int DIRECTORY_CHARACTERS_MAX = 60;

  /// How a command ended. All of its processes are gone, unless it was [Abandoned].
  public sealed interface Ending {
    record Exited(int code) implements Ending {}

    record LockLost() implements Ending {}

    record NotStarted(String reason) implements Ending {}

    /// The keeper has died. The processes that `kv` knew of were killed.
    record Abandoned() implements Ending {}
  }

  private final Process process;
  private final SocketChannel channel;
  private volatile boolean terminating;

  private Keeper(Process process, SocketChannel channel) {
    this.process = process;
    this.channel = channel;
  }

  /// Starts the supervisor JVM, and waits for it. Call this before taking the lock, as it is slow.
  public static Keeper start() throws IOException {
    Path socket = Files.createTempDirectory(temporary(), "kv-lock-").resolve("socket");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Process process = launch(socket);
      var _ = process.onExit().thenRun(() -> closeQuietly(server));
      return new Keeper(process, server.accept());
    } catch (IOException e) {
      throw new IOException(
          "the command was not run, because its keeper did not start: " + Failure.reason(e), e);
    } finally {
      remove(socket);
    }
  }

  /// Returns a writable directory for the socket. A read-only container still has `/dev/shm`.
  private static Path temporary() throws IOException {
    return Stream.of(System.getProperty("java.io.tmpdir"), "/tmp", "/dev/shm")
        .filter(name -> name.length() <= DIRECTORY_CHARACTERS_MAX)
        .map(Path::of)
        .filter(Files::isWritable)
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "the command was not run, because kv lock needs to write to /tmp or /dev/shm"));
  }

  private static Process launch(Path socket) throws IOException {
    var classes = KeeperProcess.class.getProtectionDomain().getCodeSource().getLocation();
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx32m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xlog:disable",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            Path.of(URI.create(classes.toString())).toString(),
            KeeperProcess.class.getName(),
            socket.toString());
    // They are meant for the command, and could clash with the flags above.
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    return builder.inheritIO().start();
  }

  /// Deletes the socket file and its directory. `kv` and the keeper both do, as either may die.
  static void remove(Path socket) {
    var _ = socket.toFile().delete();
    var _ = requireNonNull(socket.getParent()).toFile().delete();
  }

  /// Runs the command until all its processes are gone. They are killed if the lock expires first.
  ///
  /// @param held is polled for the time that is left until the lock expires
  public Ending run(Launch launch, Supplier<Duration> held) throws InterruptedException {
    var tree = new ProcessTree(process.toHandle());
    Thread heartbeat = Thread.ofPlatform().daemon().start(() -> heartbeat(launch, held, tree));
    try {
      var in = new DataInputStream(Channels.newInputStream(channel));
      String failure = in.readUTF();
      if (!failure.isEmpty()) {
        return new Ending.NotStarted(failure);
      }
      int exitCode = in.readInt();
      return in.readBoolean() ? new Ending.LockLost() : new Ending.Exited(exitCode);
    } catch (IOException _) {
      heartbeat.join();
      tree.kill();
      return new Ending.Abandoned();
    }
  }

  private void heartbeat(Launch launch, Supplier<Duration> held, ProcessTree tree) {
    var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    try {
      launch.writeTo(out);
      for (long sent = 0; ; sent++) {
        out.writeLong(held.get().toNanos());
        if (terminating) {
          out.writeLong(KeeperProcess.TERMINATE);
        }
        out.flush();
        Thread.sleep(HEARTBEAT_INTERVAL);
        if (sent % HEARTBEATS_PER_REFRESH == 0) {
          tree.refresh(); // for the case that the keeper dies
        }
      }
    } catch (IOException | InterruptedException _) {
      // The keeper has ended, and run() says how.
    }
  }

  /// Asks the keeper to send SIGTERM to the command's processes, and returns at once. They may then
  /// take any time to exit while the lock is held. Any thread may call this.
  public void terminate() {
    terminating = true;
  }

  /// Kills what is left of the command, and waits for that.
  @Override
  public void close() {
    closeQuietly(channel);
    process.onExit().join();
  }

  private static void closeQuietly(Channel socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // It is closed all the same, and nothing was left to be sent.
    }
  }
}
