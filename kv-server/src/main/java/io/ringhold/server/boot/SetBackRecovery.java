package io.ringhold.server.boot;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.disk.SetBackNote;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.membership.Admission;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.PeerCalls;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a node does instead of serving when its disk was set back: it asks for its own place under
/// a new identity, as an empty disk does. The files stay until the cluster has given it that place,
/// because they may be all that is left.
record SetBackRecovery(NodePlan plan, DataDirectory data, DiskMarks marks, PeerCalls peerCalls) {
  private static final Logger LOG = System.getLogger(SetBackRecovery.class.getName());

  /// Blocks until the disk was replaced and erased, or an administrator has accepted it as it is.
  void await(SetBackNote note, ClusterState known)
      throws IOException, StartRefused, InterruptedException {
    Path root = data.root();
    requirePlace(known);
    LOG.log(Level.ERROR, note.explain(plan.node()));
    List<String> seeds =
        Stream.concat(plan.seeds().stream(), known.belonging().map(Member::grpcAddress))
            .distinct()
            .toList();
    Optional<ClusterState> admitted =
        new Admission(plan.self(note.nextStoreId()), seeds, peerCalls)
            .awaitUnless(known.clusterId(), () -> SetBackNote.isAccepted(root));
    if (admitted.isPresent()) {
      data.eraseAs(note);
      ClusterView.under(root).offer(admitted.get());
      LOG.log(Level.INFO, "store={0} replaces the older copy, which is erased", data.storeId());
    } else {
      marks.forgetUpTo(note.lostRun());
      SetBackNote.delete(root);
      LOG.log(
          Level.WARNING,
          "the disk that was set back is accepted and votes again. Writes after its copy may be lost; compare the replicas with kv digest");
    }
  }

  /// Under a name that the cluster has removed, the node would be admitted at once, and would erase
  /// its files although nobody has asked for that.
  private void requirePlace(ClusterState known) throws StartRefused {
    ClusterState newest = known;
    for (Member member : known.belonging().toList()) {
      newest = peerCalls.newerState(member, newest.epoch()).orElse(newest);
    }
    if (newest.node(plan.node()).isEmpty()) {
      throw new StartRefused(Admission.removed(newest, plan.self(data.storeId())));
    }
  }
}
