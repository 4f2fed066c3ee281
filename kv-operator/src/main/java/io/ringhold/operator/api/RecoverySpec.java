package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;

/// Recovers a cluster that has lost the disks of a majority for good. This can lose acknowledged
/// writes, and cannot be undone. The condition Recovered gives the result.
public final class RecoverySpec {
  /// Id of the plan that `kv recover` prints in a surviving pod. With it you accept all losses in
  /// that plan. It is carried out or refused once, so you can leave it here.
  @Required
  @Pattern("^[0-9a-f]{16}$")
  public String planId = "";
}
