package io.ringhold.verify;

import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Gives each node of a test cluster its address, ports and launch command prefix, for example on
/// loopback or in its own network namespace.
public interface NodeEnvironment {
  /// A node's home.
  ///
  /// @param host address that it listens on and is reached by
  /// @param ports of gRPC, Raft, HTTP and management
  /// @param launcher words in front of the command that starts a process there
  record Place(String host, List<Integer> ports, List<String> launcher) {
    public Place {
      ports = List.copyOf(ports);
      launcher = List.copyOf(launcher);
    }

    /// The same place, with more words at the end of its launcher.
    public Place through(List<String> words) {
      return new Place(host, ports, Stream.concat(launcher.stream(), words.stream()).toList());
    }

    /// Of gRPC and Raft, as `RINGHOLD_MEMBERS` has them.
    String addresses() {
      return "%s:%d/%s:%d".formatted(host, ports.get(0), host, ports.get(1));
    }
  }

  /// A further place. Each call gives another one.
  Place next() throws IOException;

  /// All nodes share the address of this machine and can always talk.
  static NodeEnvironment loopback() {
    return () -> new Place("127.0.0.1", Ports.free(ProcessCluster.PORTS_PER_NODE), List.of());
  }
}
