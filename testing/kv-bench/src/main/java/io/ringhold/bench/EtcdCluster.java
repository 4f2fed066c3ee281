package io.ringhold.bench;

import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// A cluster of etcd, with its defaults: every write is synced to disk by a majority, every read is
/// linearizable.
final class EtcdCluster implements Cluster {
  // etcd refuses writes at 2 GiB of history; a long run may write more.
  private static final long QUOTA_BYTES = 8L << 30;

  static final String NAME = "etcd";
  private static final Duration START = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(100);

  private final Path program;
  private final Servers servers;
  private final List<Member> members = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();
  private final Subject subject;

  private record Member(String name, int clientPort, int peerPort) {

    String peer() {
      return "http://127.0.0.1:" + peerPort;
    }

    String client() {
      return "127.0.0.1:" + clientPort;
    }
  }

  EtcdCluster(Path program, Servers servers) throws IOException, InterruptedException {
    this.program = program;
    this.servers = servers;
    for (int node = 0; node < RingholdCluster.NODES; node++) {
      members.add(new Member("etcd-" + node, Ports.any(), Ports.any()));
    }
    for (Member member : members) {
      processes.add(start(member));
    }
    var store = new EtcdStore(endpoints());
    awaitWrites(store);
    subject = new Subject(NAME, store, processes.stream().map(Process::pid).toList());
  }

  @Override
  public Subject subject() {
    return subject;
  }

  @Override
  public List<String> endpoints() {
    return members.stream().map(Member::client).toList();
  }

  @Override
  public Locker locker(int client) {
    return new EtcdLocker(members.get(client % members.size()).client());
  }

  @Override
  public OptionalInt leaderIfWhole() {
    var leader = OptionalInt.empty();
    try {
      for (int node = 0; node < members.size(); node++) {
        int port = members.get(node).clientPort();
        if (!HttpPage.at(port, "/health").text().contains("\"true\"")) {
          return OptionalInt.empty();
        }
        if (HttpPage.at(port, "/metrics").sum("etcd_server_is_leader ") == 1) {
          leader = OptionalInt.of(node);
        }
      }
      return leader;
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }

  @Override
  public void kill(int node) {
    processes.get(node).destroyForcibly();
  }

  @Override
  public void restart(int node) throws IOException, InterruptedException {
    if (!processes.get(node).waitFor(TIMEOUT)) {
      throw new IOException(members.get(node).name() + " does not end");
    }
    processes.set(node, start(members.get(node)));
  }

  @Override
  public void roll() throws IOException, InterruptedException {
    for (int node = 0; node < members.size(); node++) {
      processes.get(node).destroy();
      restart(node);
      awaitWhole();
    }
  }

  /// Starts a member's process. A member that has data ignores the `--initial` flags.
  private Process start(Member member) throws IOException {
    Path directory = servers.directory();
    var cluster =
        members.stream().map(m -> m.name() + "=" + m.peer()).collect(Collectors.joining(","));
    var command =
        List.of(
            program.toString(),
            "--name=" + member.name(),
            "--data-dir=" + directory.resolve(member.name()),
            "--listen-client-urls=http://" + member.client(),
            "--advertise-client-urls=http://" + member.client(),
            "--listen-peer-urls=" + member.peer(),
            "--initial-advertise-peer-urls=" + member.peer(),
            "--initial-cluster=" + cluster,
            "--initial-cluster-state=new",
            "--quota-backend-bytes=" + QUOTA_BYTES);
    var process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(member.name() + ".log").toFile()))
            .start();
    servers.add(process.toHandle());
    return process;
  }

  private static void awaitWrites(Store store) throws IOException, InterruptedException {
    long giveUp = System.nanoTime() + START.toNanos();
    byte[] probe = new Records(1).key(0);
    // Once for each member.
    for (int answered = 0; answered < RingholdCluster.NODES; ) {
      try {
        store.put(probe, probe);
        answered++;
      } catch (RuntimeException e) {
        if (System.nanoTime() - giveUp > 0) {
          throw new IOException(NAME + " did not start: " + e.getMessage(), e);
        }
        Thread.sleep(POLL);
      }
    }
  }
}
