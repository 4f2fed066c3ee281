package io.ringhold.server.raft.ratis;

import io.ringhold.server.raft.group.RaftMemberView;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Stops Ratis' applying thread when a replica closes with a backlog. Ratis 3.3.0 would first read
/// and apply every committed entry, which for gigabytes takes longer than a node waits for a close.
/// The entries stay in the log, and are applied after the next opening.
public final class ApplyStopper {
  private static final Field STATE;
  private static final Field UPDATER;
  private static final Field STOP_INDEX;

  static {
    try {
      String classes = "org.apache.ratis.server.impl.";
      STATE = Class.forName(classes + "RaftServerImpl").getDeclaredField("state");
      UPDATER = STATE.getType().getDeclaredField("stateMachineUpdater");
      STOP_INDEX = Class.forName(classes + "StateMachineUpdater").getDeclaredField("stopIndex");
      AccessibleObject.setAccessible(new AccessibleObject[] {STATE, UPDATER, STOP_INDEX}, true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the applying thread of Ratis has changed", e);
    }
  }

  private ApplyStopper() {}

  /// Stops the applying of a backlog, without blocking. A replica that is nearly current still
  /// applies what is committed, because clients may wait for that.
  @SuppressWarnings("unchecked") // Ratis declares the field with this type.
  public static void stopIfBehind(RaftServer.Division replica) {
    long applied = replica.getInfo().getLastAppliedIndex();
    if (replica.getRaftLog().getLastCommittedIndex() - applied <= RaftMemberView.NEAR) {
      return;
    }
    try {
      Object updater = ((Supplier<?>) UPDATER.get(STATE.get(replica))).get();
      ((AtomicReference<Long>) STOP_INDEX.get(updater)).set(RaftLog.INVALID_LOG_INDEX);
    } catch (IllegalAccessException e) {
      throw new LinkageError("the applying thread of Ratis has changed", e);
    }
  }
}
