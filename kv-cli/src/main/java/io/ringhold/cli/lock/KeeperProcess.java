package io.ringhold.cli.lock;

import io.ringhold.cli.lock.Posix.Children;
import io.ringhold.tooling.console.Failure;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The supervisor process of `kv lock`: runs the user's command until all its processes are gone.
///
/// It reads a [Launch] and then numbers: for how many nanoseconds the lock is still held, or
/// [#TERMINATE]. It kills all when that time is over, or `kv` is gone. It answers with why the
/// command did not start, or with an empty text, the exit code and whether it killed.
final class KeeperProcess {
  static final long TERMINATE = -1;

  private static final Duration PAUSE_MAX = Duration.ofMillis(50);

  private final Posix posix = new Posix();
  private final boolean adopts = posix.adoptOrphans();
  private final ProcessTree tree = new ProcessTree(ProcessHandle.current());
  private final Semaphore wakeup = new Semaphore(0);
  private volatile long heldUntil;
  private volatile boolean terminating;
  private OptionalInt exitCode = OptionalInt.empty();
  private long endedAt;

  private KeeperProcess() {}

  public static void main(String[] arguments) throws InterruptedException {
    // A signal to all processes of a group or a service must not end the keeper before the command.
    Runtime.getRuntime().addShutdownHook(new Thread(new Semaphore(0)::acquireUninterruptibly));
    Path socket = Path.of(arguments[0]);
    try (var kv = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      Keeper.remove(socket);
      new KeeperProcess()
          .serve(
              new DataInputStream(new BufferedInputStream(Channels.newInputStream(kv))),
              new DataOutputStream(Channels.newOutputStream(kv)));
    } catch (IOException _) {
      Keeper.remove(socket); // kv is gone, so there is nobody to tell
    } catch (RuntimeException | LinkageError e) {
      System.err.println("kv: the keeper of the command failed: " + Failure.reason(e));
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private void serve(DataInputStream in, DataOutputStream out)
      throws IOException, InterruptedException {
    posix.warmUp();
    Launch launch = Launch.readFrom(in);
    handle(in.readLong());
    Thread.ofPlatform().daemon().start(() -> listen(in));
    int command;
    try {
      command = posix.spawn(launch.command(), launch.environment());
    } catch (IOException e) {
      out.writeUTF(String.valueOf(e.getMessage()));
      return;
    }
    // The command stays in the job of kv, with its terminal. A kill of that job must spare us.
    posix.leaveSession();
    boolean lost = supervise(command, launch.grace());
    out.writeUTF("");
    out.writeInt(exitCode.orElseThrow());
    out.writeBoolean(lost);
  }

  private void listen(DataInputStream in) {
    try {
      while (true) {
        handle(in.readLong());
      }
    } catch (IOException _) {
      handle(0);
    }
  }

  private void handle(long message) {
    if (message == TERMINATE) {
      terminating = true;
    } else {
      heldUntil = System.nanoTime() + message;
    }
    if (message <= 0) {
      wakeup.release();
    }
  }

  /// Waits until the process with the pid `command` and its descendants are gone. Descendants that
  /// outlive it get SIGTERM, and SIGKILL after `grace` unless `kv` has asked to terminate. Returns
  /// true if all were killed because the lock expired or `kv` died.
  private boolean supervise(int command, Duration grace) throws InterruptedException {
    boolean lost = false;
    long startedAt = System.nanoTime();
    while (reap(command) || !tree.isGone()) {
      long now = System.nanoTime();
      lost |= now - heldUntil >= 0;
      if (lost || (exitCode.isPresent() && !terminating && now - endedAt > grace.toNanos())) {
        tree.kill();
      } else if (terminating || exitCode.isPresent()) {
        tree.terminate();
      } else if (!adopts) {
        tree.refresh();
      }
      // The end of a short command is noticed soon, and a long one costs little.
      long pause = Math.clamp((now - startedAt) / 8, 1_000_000, PAUSE_MAX.toNanos());
      var _ =
          wakeup.tryAcquire(lost ? pause : Math.min(pause, heldUntil - now), TimeUnit.NANOSECONDS);
    }
    return lost;
  }

  /// Reaps exited children, and saves the exit code of the one with the pid `command`. Returns
  /// whether any child, including adopted orphans, still runs.
  private boolean reap(int command) {
    Children children = posix.reap();
    while (children instanceof Children.OneEnded(var pid, var code)) {
      if (pid == command && exitCode.isEmpty()) {
        exitCode = OptionalInt.of(code);
        endedAt = System.nanoTime();
      }
      children = posix.reap();
    }
    return children instanceof Children.Running;
  }
}
