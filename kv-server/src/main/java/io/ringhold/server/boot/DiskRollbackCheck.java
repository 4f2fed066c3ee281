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
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Startup check that keeps a node from voting if its disk was rolled back to an older copy.
final class DiskRollbackCheck implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskRollbackCheck.class.getName());

  private final NodeSettings settings;
  private final DataDirectory data;
  private final ClusterView view;
  private final NodeHolder holder;
  private final DiskMarks marks;
  private final DiskRollbackDetector detector;
  private volatile @Nullable DiskMarkExchange exchange;

  DiskRollbackCheck(NodeSettings settings, DataDirectory data, ClusterView view, NodeHolder holder)
      throws IOException, StartRefused {
    this.settings = settings;
    this.data = data;
    this.view = view;
    this.holder = holder;
    this.marks = DiskMarks.under(data.root(), InstantSource.system(), new Random());
    this.detector = new DiskRollbackDetector(data.storeId(), marks);
  }

  /// Blocks until this rolled-back disk is replaced and erased, or an administrator accepts it.
  void awaitRecovery(DiskRollbackMarker marker, ControlPlaneClient peerCalls)
      throws IOException, StartRefused, InterruptedException {
    holder.waiting(marker.explain(settings.node()));
    new DiskRollbackRecovery(settings, data, marks, peerCalls).await(marker, view.state());
  }

  /// Begins to answer the RPCs by which nodes detect disk rollbacks, even before this node joins.
  void answerPeers() {
    holder.comparesMarksWith(detector);
  }

  /// Starts to compare this disk's progress marks with what the other members remember. Returns
  /// false, and writes a marker file, if their first answers show that the disk was rolled back.
  ///
  /// @param stop is called with a message if a later answer shows a rollback; it must stop the node
  boolean passes(PeerClients peers, Timing timing, Consumer<String> stop) throws IOException {
    holder.starting("the node asks the others what they remember of its disk");
    var calls = new DiskMarkCalls(peers, settings.cluster(), settings.node());
    exchange = new DiskMarkExchange(data.storeId(), marks, detector, view::state, calls);
    exchange.start(timing);
    if (detector.finding().isDone()) {
      detector.finding().join().write(data.root());
      return false;
    }
    var _ =
        detector
            .finding()
            .thenAcceptAsync(marker -> storeAndStop(marker, stop), Thread::startVirtualThread);
    return true;
  }

  private void storeAndStop(DiskRollbackMarker marker, Consumer<String> stop) {
    try {
      marker.write(data.root());
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the disk did not store that it was set back: {0}", e.getMessage());
    }
    stop.accept(
        "the node stops; start it again, so that it can be replaced. The reason: "
            + marker.explain(settings.node()));
  }

  @Override
  public void close() {
    if (exchange instanceof DiskMarkExchange started) {
      started.close();
    }
  }
}
