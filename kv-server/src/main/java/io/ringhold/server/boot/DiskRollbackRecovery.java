package io.ringhold.server.boot;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.disk.DiskRollbackMarker;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.membership.ClusterJoin;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.ControlPlaneClient;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Recovers a node whose disk was rolled back to an older copy. Instead of serving, it asks to
/// rejoin under a new store id, as an empty disk does. The old files stay until the cluster has
/// admitted it, because they may be the only copy left.
record DiskRollbackRecovery(
    NodeSettings settings, DataDirectory data, DiskMarks marks, ControlPlaneClient peerCalls) {
  private static final Logger LOG = System.getLogger(DiskRollbackRecovery.class.getName());

  /// Blocks until the disk was replaced and erased, or an administrator has accepted it as it is.
  void await(DiskRollbackMarker marker, ClusterState known)
      throws IOException, StartRefused, InterruptedException {
    Path root = data.root();
    requirePlace(known);
    LOG.log(Level.ERROR, marker.explain(settings.node()));
    List<String> seeds =
        Stream.concat(settings.seeds().stream(), known.belonging().map(Member::grpcAddress))
            .distinct()
            .toList();
    Optional<ClusterState> admitted =
        new ClusterJoin(settings.self(marker.nextStoreId()), seeds, peerCalls)
            .awaitUnless(known.clusterId(), () -> DiskRollbackMarker.isAccepted(root));
    if (admitted.isPresent()) {
      data.eraseAs(marker);
      ClusterView.under(root).offer(admitted.get());
      LOG.log(Level.INFO, "store={0} replaces the older copy, which is erased", data.storeId());
    } else {
      marks.forgetUpTo(marker.lostRun());
      DiskRollbackMarker.delete(root);
      LOG.log(
          Level.WARNING,
          "the disk that was set back is accepted and votes again. Writes after its copy may be lost; compare the replicas with kv digest");
    }
  }

  /// Refuses the start if no member has this node's name any more. Otherwise the node would be
  /// admitted at once as a new one, and would erase its files although nobody has asked for that.
  private void requirePlace(ClusterState known) throws StartRefused {
    ClusterState newest = known;
    for (Member member : known.belonging().toList()) {
      newest = peerCalls.newerState(member, newest.epoch()).orElse(newest);
    }
    if (newest.node(settings.node()).isEmpty()) {
      throw new StartRefused(ClusterJoin.removed(newest, settings.self(data.storeId())));
    }
  }
}
