package io.ringhold.verify;

import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Gives each node of a test cluster its address, ports and launch command prefix, for example on
/// loopback or in its own network namespace.
public interface NodeEnvironment {
  /// The network location of one node, and how to start a process there.
  ///
  /// @param host the address that the node listens on and is reached by
  /// @param ports the ports for gRPC, Raft, HTTP and management
  /// @param launcher the command prefix that starts a process there
  record Place(String host, List<Integer> ports, List<String> launcher) {
    public Place {
      ports = List.copyOf(ports);
      launcher = List.copyOf(launcher);
    }

    /// Returns a copy whose launch command prefix ends with `words`, such as `setsid`.
    public Place through(List<String> words) {
      return new Place(host, ports, Stream.concat(launcher.stream(), words.stream()).toList());
    }

    /// Returns `host:grpcPort/host:raftPort`, as in an entry of `RINGHOLD_MEMBERS`.
    String addresses() {
      return "%s:%d/%s:%d".formatted(host, ports.get(0), host, ports.get(1));
    }
  }

  /// Allocates the address, ports and launch command prefix for one more node.
  Place next() throws IOException;

  /// Returns an environment that gives each node free ports on 127.0.0.1, and no command prefix.
  static NodeEnvironment loopback() {
    return () -> new Place("127.0.0.1", Ports.free(ProcessCluster.PORTS_PER_NODE), List.of());
  }
}
