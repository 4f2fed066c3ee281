package io.ringhold.bench;

import io.ringhold.bench.DiskResult.Row;
import io.ringhold.bench.SingleNode.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// Carries out the scenario `beyond-memory`. It takes the same steps on a node with more data than
/// the machine has memory, and on one with a tenth of that, and compares their figures.
final class BeyondMemoryTrial {
  private static final int MEGABYTES = 30_000;
  private static final int ROUNDS = 11;

  private static final int ROUND_SECONDS = 3;

  /// The large node has so many times the data of the small one.
  private static final int FACTOR = 10;

  private interface Step<T> {
    T take(SingleNode node) throws IOException, InterruptedException, ExecutionException;
  }

  private final LargeOptions options;
  private final LargeClusters clusters;
  private final List<SingleNode> nodes = new ArrayList<>();
  private final List<Row> rows = new ArrayList<>();

  BeyondMemoryTrial(LargeOptions options, LargeClusters clusters) {
    this.options = options;
    this.clusters = clusters;
  }

  List<Row> run() throws IOException, InterruptedException, ExecutionException {
    var data = new Dataset(1, options.records(MEGABYTES), LargeOptions.VALUE_BYTES, 0);
    try (var small =
            new SingleNode(
                "small", data.first(data.records() / FACTOR), clusters, options.giveUp());
        var large = new SingleNode("large", data, clusters, options.giveUp())) {
      nodes.addAll(List.of(small, large));
      add(inTurns(1, SingleNode::data).report("data", "GB", records -> records.bytes() / 1e9));
      write("load", SingleNode::load);
      write("overwrite", SingleNode::overwriteATenth);
      read();
      Duration writing = options.duration(ROUND_SECONDS);
      add(
          inTurns(ROUNDS, node -> node.killAndStart(writing))
              .requireNoGrowth("start", "s", BeyondMemoryTrial::seconds));
      delete();
      backUp();
      add(
          List.of(
              Row.of("failed", (double) small.failed() + large.failed(), "requests").atMost(0)));
    }
    return rows;
  }

  private GrowthGates<TableWrites> write(String name, Step<TableWrites> step)
      throws IOException, InterruptedException, ExecutionException {
    var writes = inTurns(1, step);
    int recordBytes = nodes.getFirst().data().recordBytes();
    add(writes.report(name, "a second", of -> of.recordBytes() / seconds(of.took()) / recordBytes));
    add(writes.report(name + "-pause", "s at most", of -> seconds(of.longestPause())));
    add(writes.report(name + "-tables", "GB when settled", of -> of.settledBytes() / 1e9));
    return writes;
  }

  private void read() throws IOException, InterruptedException, ExecutionException {
    // Both nodes read the same share of their records, so that their block caches are equally cold.
    Duration warmUp = options.baseline().multipliedBy(2);
    var _ = nodes.getLast().readCold(warmUp.multipliedBy(FACTOR));
    var _ = nodes.getFirst().readCold(warmUp);
    var rounds = inTurns(ROUNDS, node -> node.readCold(options.duration(ROUND_SECONDS)));
    add(rounds.report("gets", "a second", Round::perSecond));
    // Gets that the page cache has answered would say nothing about data beyond memory.
    add(
        rounds.report("get-disk", "KiB for each get", round -> round.diskBytes() / 1024).stream()
            .map(row -> row.atLeast(2))
            .toList());
    add(rounds.requireNoGrowth("get-p99", "ms", Round::p99Millis));
    add(rounds.requireNoGrowth("threads", "threads", Round::threads));
    add(rounds.requireNoGrowth("open-files", "files and sockets", Round::openFiles));
    add(inTurns(1, SingleNode::liveHeapMib).requireNoGrowth("heap", "MiB live", Long::doubleValue));
  }

  private void delete() throws IOException, InterruptedException, ExecutionException {
    TableWrites deletes = write("delete", SingleNode::deleteHalf).large().getFirst();
    double space = (double) deletes.settledBytes() / nodes.getLast().kept().bytes();
    add(List.of(Row.of("space", space, "times the records that are left").atMost(1.5)));
  }

  private void backUp() throws IOException, InterruptedException, ExecutionException {
    var backups = inTurns(1, SingleNode::backUpWhileServing);
    add(backups.report("backup", "s", backup -> seconds(backup.took())));
    add(backups.report("backup-requests", "a second", backup -> backup.clients().perSecond()));
    add(backups.report("backup-p99", "ms", backup -> backup.clients().p99Millis()));
    add(backups.report("backup-pause", "s at most", backup -> seconds(backup.longestPause())));
    long miscounted = 0;
    for (SingleNode node : nodes) {
      miscounted += Math.abs(node.countKeys() - node.kept().records());
      node.wipeAndVerifyBackup();
    }
    add(List.of(Row.of("miscounted", (double) miscounted, "keys too many or too few").atMost(0)));
  }

  /// Takes a step on the two nodes in turns, so that a drift of the machine's speed affects both.
  private <T> GrowthGates<T> inTurns(int rounds, Step<T> step)
      throws IOException, InterruptedException, ExecutionException {
    var results = new GrowthGates<T>(new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round < rounds; round++) {
      for (SingleNode node : round % 2 == 0 ? nodes : nodes.reversed()) {
        (node == nodes.getFirst() ? results.small() : results.large()).add(step.take(node));
      }
    }
    return results;
  }

  /// Keeps rows for the result. It also prints them at once, because the scenario takes an hour.
  private void add(List<Row> more) {
    rows.addAll(more);
    for (Row row : more) {
      System.err.printf(
          "bench: %s %s %s%n", row.name(), DiskResult.number(row.value()), row.text());
    }
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
