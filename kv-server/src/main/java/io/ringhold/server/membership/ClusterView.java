package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.failure.Causes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Caches the newest cluster document that this node has seen. It is also stored on disk, so that
/// the node finds its peers again after a restart. The document may be stale, so a decision based
/// on it must be safe anyway, or be confirmed first.
public final class ClusterView {
  private static final Logger LOG = System.getLogger(ClusterView.class.getName());
  private static final String FILE = "cluster";

  private final Path file;
  private volatile @Nullable ClusterState state;
  private volatile @Nullable ClusterState kept;

  private ClusterView(Path file, @Nullable ClusterState state) {
    this.file = file;
    this.state = state;
    this.kept = state;
  }

  public static ClusterView under(Path root) throws IOException, StartRefused {
    Path file = root.resolve(FILE);
    if (!Files.exists(file)) {
      return new ClusterView(file, null);
    }
    try {
      return new ClusterView(
          file, ClusterStateCodec.decode(String.join("\n", ChecksummedFile.read(file)) + "\n"));
    } catch (IllegalArgumentException e) {
      throw new StartRefused(file + ": " + e.getMessage());
    }
  }

  public boolean isKnown() {
    return state != null;
  }

  /// Returns the newest known cluster document. It throws if the node has not joined a cluster yet.
  public ClusterState state() {
    ClusterState known = state;
    if (known == null) {
      throw new IllegalStateException("the node does not belong to a cluster yet");
    }
    return known;
  }

  /// Adopts a document if it is newer than the known one, even if it cannot be stored on the disk.
  public synchronized void offer(ClusterState heard) {
    ClusterState known = state;
    if (known != null && known.epoch() >= heard.epoch()) {
      return;
    }
    state = heard;
    try {
      keep();
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "epoch={0,number,#} of the cluster not kept, trying again: {1}",
          heard.epoch(),
          Causes.message(e));
    }
  }

  public synchronized void keep() throws IOException {
    ClusterState known = state;
    if (known != null && known.epoch() > keptEpoch()) {
      ChecksummedFile.write(file, List.of(ClusterStateCodec.encode(known).split("\n")));
      kept = known;
    }
  }

  long keptEpoch() {
    return kept instanceof ClusterState known ? known.epoch() : 0;
  }

  /// Returns the newest document that is stored on the disk, or null if there is none.
  public @Nullable ClusterState kept() {
    return kept;
  }
}
