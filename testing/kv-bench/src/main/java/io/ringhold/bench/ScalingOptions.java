package io.ringhold.bench;

import java.util.List;
import picocli.CommandLine.Option;

/// The command-line options that only the [Scaling] benchmark has.
final class ScalingOptions {
  /// The most nodes that `kv local up` starts.
  private static final int NODES_MAX = 9;

  @Option(
      names = "--nodes",
      split = ",",
      defaultValue = "3,6,9",
      description = "SCALING: the sizes of the clusters, 3 to 9. Default: ${DEFAULT-VALUE}.")
  List<Integer> nodes = List.of();

  @Option(
      names = "--grown",
      split = ",",
      defaultValue = "6",
      description =
          "SCALING: the sizes that are reached by adding nodes to three, or 0 for none. Default: ${DEFAULT-VALUE}.")
  List<Integer> grown = List.of();

  @Option(
      names = "--clients",
      split = ",",
      defaultValue = "java,go",
      description =
          "SCALING: java, go, or grpc for unary calls to random nodes. Default: ${DEFAULT-VALUE}.")
  List<Callers.Client> clients = List.of();

  @Option(
      names = "--callers",
      defaultValue = "32",
      description = "SCALING: outstanding requests for each node. Default: ${DEFAULT-VALUE}.")
  int callers;

  @Option(
      names = "--no-control",
      description = "SCALING: leave out the independent clusters of three nodes.")
  boolean withoutControl;

  void check() {
    if (nodes.stream().anyMatch(size -> size < RingholdCluster.NODES || size > NODES_MAX)) {
      throw new IllegalArgumentException("--nodes are 3 to 9, not " + nodes);
    }
    if (callers < 1) {
      throw new IllegalArgumentException("--callers is 1 or more, not " + callers);
    }
  }

  boolean isGrown(int size) {
    return size > RingholdCluster.NODES && grown.contains(size);
  }
}
