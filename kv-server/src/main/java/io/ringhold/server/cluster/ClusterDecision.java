package io.ringhold.server.cluster;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

/// The result of a command on the cluster document: the next document, or a refusal.
public sealed interface ClusterDecision {
  record Accepted(ClusterState next) implements ClusterDecision {}

  /// A refused command, which has changed nothing.
  ///
  /// @param reason an upper-case code for programs
  /// @param message what is wrong and what to do, for people
  record Refused(String reason, String message) implements ClusterDecision {}

  @FormatMethod
  static ClusterDecision refused(String reason, @FormatString String message, Object... values) {
    return new Refused(reason, message.formatted(values));
  }
}
