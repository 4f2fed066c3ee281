package io.ringhold.verify;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/// The clusters of one test. Ends them whatever becomes of the test; when it failed, prints what
/// the servers said last and keeps their data.
final class Clusters implements BeforeEachCallback, AfterEachCallback {
  /// The order of the classes that use [#sharedThree]. They run last, because idle nodes would slow
  /// all later tests down.
  static final int USES_THREE = Integer.MAX_VALUE - 2;

  /// The order of a class that restarts the shared nodes, which changes their leaders.
  static final int RESTARTS_THREE = USES_THREE + 1;

  /// The order of [BadStartIT], which leaves the shared nodes unfit for other tests.
  static final int BREAKS_THREE = RESTARTS_THREE + 1;

  private static final int LINES = 40;

  private final List<Path> directories = new ArrayList<>();
  private final List<ProcessCluster> clusters = new ArrayList<>();
  private final List<String> borrowed = new ArrayList<>();
  private @Nullable Store ofAllTests;

  interface Start {
    ProcessCluster in(Clusters owner) throws Exception;
  }

  /// JUnit closes it after the last test.
  private record Shared(Clusters owner) implements AutoCloseable {
    @Override
    public void close() {
      owner.end(false);
    }
  }

  /// A running cluster of three nodes.
  ProcessCluster three(int shards) throws IOException {
    return running(3, shards, Timeouts.FULL);
  }

  ProcessCluster running(int nodes, int shards, Timeouts timeouts) throws IOException {
    ProcessCluster cluster = timeouts.on(prepare(nodes, shards));
    cluster.start();
    return cluster;
  }

  /// Three nodes with three shards. Other tests have keys of their own there, and need all nodes.
  ProcessCluster sharedThree() throws Exception {
    return shared("three nodes", owner -> owner.three(3));
  }

  /// The first test that asks for this name starts the cluster, and later ones find it running. One
  /// that fails ends it, so that the next does not fail for the same reason.
  ProcessCluster shared(String name, Start start) throws Exception {
    Store store = requireNonNull(ofAllTests);
    borrowed.add(name);
    if (store.get(name) instanceof Shared(Clusters owner)) {
      return owner.clusters.getFirst();
    }
    var owner = new Clusters();
    store.put(name, new Shared(owner));
    return start.in(owner);
  }

  /// A cluster that is not started yet.
  ProcessCluster prepare(int nodes, int shards) throws IOException {
    return prepare(nodes, shards, NodeEnvironment.loopback());
  }

  ProcessCluster prepare(int nodes, int shards, NodeEnvironment network) throws IOException {
    var cluster = new ProcessCluster(directory(), nodes, shards, network);
    clusters.add(cluster);
    return cluster;
  }

  /// The same, of servers that lack a protection.
  ProcessCluster prepare(int nodes, int shards, Defect defect) throws IOException {
    Path broken = defect.build(directory());
    ProcessCluster cluster = prepare(nodes, shards);
    cluster.nodes().forEach(node -> node.use(broken));
    return cluster;
  }

  /// A directory that is there until the test has passed.
  Path directory() throws IOException {
    Path directory = Files.createTempDirectory("ringhold-verify-");
    directories.add(directory);
    return directory;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    ofAllTests = context.getRoot().getStore(Namespace.create(Clusters.class));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    boolean failed = context.getExecutionException().isPresent();
    end(failed);
    for (String name : borrowed) {
      if (failed && requireNonNull(ofAllTests).remove(name) instanceof Shared(Clusters owner)) {
        owner.end(true);
      }
    }
  }

  private void end(boolean failed) {
    if (failed) {
      clusters.forEach(cluster -> System.err.println(cluster.lastOutputLines(LINES)));
      System.err.println("data of the failed test: " + directories);
    }
    clusters.forEach(ProcessCluster::close);
    if (!failed) {
      directories.forEach(Clusters::delete);
    }
  }

  static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
