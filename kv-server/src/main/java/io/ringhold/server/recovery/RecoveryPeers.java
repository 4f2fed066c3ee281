package io.ringhold.server.recovery;

import io.ringhold.server.cluster.Member;
import io.ringhold.server.failure.Failure;
import java.util.List;
import java.util.Optional;

/// The calls of a recovery to other members. They block for a bounded time.
public interface RecoveryPeers {
  sealed interface Answer {}

  /// Nobody answers at the member's address, or another disk does.
  record Lost() implements Answer {}

  /// A node answers but cannot report. It may have the newest copies, so it must not count as lost.
  record Failed(Failure why) implements Answer {}

  record Reported(DiskReport report) implements Answer {}

  record Decided(RecoveryDecision decision) implements Answer {}

  Answer ask(String clusterId, Member member);

  /// Tells a member to stop for a recovery. Returns whether it has stored the plan or a decision.
  boolean stop(String clusterId, Member member, String planId, List<String> survivors);

  /// Returns the member's recovery status, or empty if the member's disk does not answer.
  Optional<RecoveryStatus> status(String clusterId, Member member);

  /// Cancels a recovery plan on a member, unless it has a decision already. Returns the member's
  /// status after that, or empty if it does not answer.
  Optional<RecoveryStatus> end(String clusterId, Member member, String planId, String why);
}
