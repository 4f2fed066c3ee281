package io.ringhold.server.raft.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/// Wraps Ratis' metadata file so that a replica's persisted term and vote never go backwards.
///
/// The election thread of Ratis 3.3.0 stores them without holding the replica's lock. It can
/// overwrite a newer vote that another thread has stored and given, and after a restart the replica
/// would vote again in that term. Reading the file back before each answer would not help, because
/// the late write can follow the answer. So all writes pass through this class, one at a time.
public final class MonotonicVoteFile implements RaftStorageMetadataFile {
  private final RaftStorageMetadataFile file;

  private MonotonicVoteFile(RaftStorageMetadataFile file) {
    this.file = file;
  }

  /// Makes Ratis store term and vote through this class. Call this before the group starts.
  @SuppressWarnings("unchecked") // Ratis uses the content of the reference only by its interface.
  public static void guard(RaftStorage storage) {
    try {
      Field holder = RaftStorageImpl.class.getDeclaredField("metaFile");
      Field reference = holder.getType().getDeclaredField("ref");
      holder.setAccessible(true);
      reference.setAccessible(true);
      ((AtomicReference<RaftStorageMetadataFile>) reference.get(holder.get(storage)))
          .set(new MonotonicVoteFile(storage.getMetadataFile()));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the storage of Ratis has changed", e);
    }
  }

  /// Stores a leader's term before its entries are taken. Ratis skips that if it has the term in
  /// memory, although the election thread may not have written it yet. After a restart, an older
  /// leader could then replace entries that the replica has confirmed.
  static void storeTerm(RaftServer.Division replica, long term) throws IOException {
    RaftStorageMetadataFile stored = replica.getRaftStorage().getMetadataFile();
    if (stored.getMetadata().getTerm() < term && replica.getInfo().isAlive()) {
      stored.persist(RaftStorageMetadata.valueOf(term, null));
    }
  }

  @Override
  public RaftStorageMetadata getMetadata() throws IOException {
    return file.getMetadata();
  }

  /// Stores `next` if its term is higher than the stored one, or equal and it has a vote; otherwise
  /// ignores it. Overwriting a vote is safe: Ratis does so only if one of the two was the replica's
  /// own, for a candidacy that the other vote has ended, and either one prevents a third vote.
  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    long term = file.getMetadata().getTerm();
    boolean hasVote = !next.getVotedFor().toString().isEmpty();
    if (next.getTerm() > term || (next.getTerm() == term && hasVote)) {
      file.persist(next);
    }
  }
}
