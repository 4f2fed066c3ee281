package io.ringhold.server.boot;

import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.disk.DiskRollbackMarker;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.edge.peer.DiskMarkCalls;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.ControlPlaneClient;
import io.ringhold.server.membership.DiskMarkExchange;
import io.ringhold.server.membership.DiskRollbackDetector;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Startup check that keeps a node from voting if its disk was rolled back to an older copy.
final class SetBackCheck implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SetBackCheck.class.getName());

  private final NodeSettings plan;
  private final DataDirectory data;
  private final ClusterView view;
  private final NodeHolder holder;
  private final DiskMarks marks;
  private final DiskRollbackDetector detector;
  private volatile @Nullable DiskMarkExchange exchange;

  SetBackCheck(NodeSettings plan, DataDirectory data, ClusterView view, NodeHolder holder)
      throws IOException, StartRefused {
    this.plan = plan;
    this.data = data;
    this.view = view;
    this.holder = holder;
    this.marks = DiskMarks.under(data.root(), InstantSource.system(), new Random());
    this.detector = new DiskRollbackDetector(data.storeId(), marks);
  }

  Optional<DiskRollbackMarker> earlierFinding() throws IOException, StartRefused {
    return DiskRollbackMarker.read(data.root());
  }

  /// See [SetBackRecovery#await].
  void awaitRecovery(DiskRollbackMarker note, ControlPlaneClient peerCalls)
      throws IOException, StartRefused, InterruptedException {
    holder.waiting(note.explain(plan.node()));
    new SetBackRecovery(plan, data, marks, peerCalls).await(note, view.state());
  }

  /// Lets other nodes compare marks with this one, which need not know its cluster yet.
  void answerPeers() {
    holder.comparesMarksWith(detector);
  }

  /// Compares marks with the other members, and goes on doing so until it is closed. Returns false,
  /// and stores the finding, if their first answers show that the disk was set back.
  ///
  /// @param stop is told why the node must stop if a later answer shows it
  boolean passes(PeerClients peers, Timing timing, Consumer<String> stop) throws IOException {
    holder.starting("the node asks the others what they remember of its disk");
    var calls = new DiskMarkCalls(peers, plan.cluster(), plan.node());
    exchange = new DiskMarkExchange(data.storeId(), marks, detector, view::state, calls);
    exchange.start(timing);
    if (detector.finding().isDone()) {
      detector.finding().join().write(data.root());
      return false;
    }
    var _ = detector.finding().thenAcceptAsync(note -> storeAndStop(note, stop));
    return true;
  }

  private void storeAndStop(DiskRollbackMarker note, Consumer<String> stop) {
    try {
      note.write(data.root());
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the disk did not store that it was set back: {0}", e.getMessage());
    }
    stop.accept(
        "the node stops; start it again, so that it can be replaced. The reason: "
            + note.explain(plan.node()));
  }

  @Override
  public void close() {
    if (exchange instanceof DiskMarkExchange started) {
      started.close();
    }
  }
}
