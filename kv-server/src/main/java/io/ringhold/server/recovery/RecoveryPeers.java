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

  /// Returns whether the member has stored the plan's id, or a decision.
  boolean stop(String clusterId, Member member, String planId, List<String> survivors);

  /// Returns the member's recovery status, or empty if the member's disk does not answer.
  Optional<RecoveryStatus> status(String clusterId, Member member);

  /// Ends the member's confirmation of the plan, if it has one and no decision. Returns its
  /// [#status] after that.
  Optional<RecoveryStatus> end(String clusterId, Member member, String planId, String why);
}
