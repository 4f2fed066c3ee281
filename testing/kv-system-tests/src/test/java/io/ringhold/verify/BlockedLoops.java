package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/// Stops the event loops of a server as a debugger does, while all its other threads go on.
final class BlockedLoops implements AutoCloseable {
  private static final String LISTENING = "Listening for transport dt_socket at address: ";

  private final VirtualMachine debugged;

  /// From the next start of each node on.
  static void allow(ProcessCluster cluster) {
    cluster.set(
        "JAVA_TOOL_OPTIONS",
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0");
  }

  BlockedLoops(ServerProcess node) throws IOException, IllegalConnectorArgumentsException {
    var connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(one -> one.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    String listening =
        node.output().stream().filter(line -> line.startsWith(LISTENING)).toList().getLast();
    var arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
    Objects.requireNonNull(arguments.get("port")).setValue(listening.substring(LISTENING.length()));
    debugged = connector.attach(arguments);
    List<ThreadReference> loops =
        debugged.allThreads().stream()
            .filter(thread -> thread.name().startsWith("vert.x-eventloop"))
            .toList();
    assertThat(loops).isNotEmpty();
    loops.forEach(ThreadReference::suspend);
  }

  @Override
  public void close() {
    debugged.dispose();
  }
}
