package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// The `--data` option of every `kv local` command, which selects the cluster's directory.
final class DataOption {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The directory of the cluster (default: the one used last).")
  private String data = "";

  ClusterDirectory directory(Console console) {
    return ClusterDirectory.of(data, console);
  }

  /// Returns the `--data` directory, else the one used last, else `local` in the state directory.
  ClusterDirectory orFirst(Console console) {
    return data.isEmpty() && LastCluster.directory(console.environment()).isEmpty()
        ? ClusterDirectory.of(StateDirectory.of(console.environment()) + "/local", console)
        : directory(console);
  }

  /// Returns the directory of an existing cluster, and remembers it as the one used last.
  ClusterDirectory existing(Console console) {
    ClusterDirectory directory = directory(console);
    directory.read();
    LastCluster.remember(directory.path(), console.environment());
    return directory;
  }

  /// Returns the number of the node with this name. `2` and `node-2` name the same node.
  static int node(String name, Cluster cluster) {
    String digits = name.startsWith("node-") ? name.substring("node-".length()) : name;
    if (!digits.matches("\\d{1,2}") || cluster.find(Integer.parseInt(digits)).isEmpty()) {
      String numbers =
          cluster.nodes().stream()
              .map(node -> Integer.toString(node.number()))
              .collect(Collectors.joining(", "));
      throw Failure.usage("there is no node " + name + "; the nodes are " + numbers);
    }
    return Integer.parseInt(digits);
  }
}
