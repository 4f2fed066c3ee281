package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who the user is and what it may do. The operator undoes changes that you make with `kv user`.
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster && has(self.serviceAccount) == has(oldSelf.serviceAccount) && (!has(self.serviceAccount) || self.serviceAccount == oldSelf.serviceAccount) && has(self.applicationNamespace) == has(oldSelf.applicationNamespace) && (!has(self.applicationNamespace) || self.applicationNamespace == oldSelf.applicationNamespace)",
    message =
        "you cannot change cluster, serviceAccount or applicationNamespace; make a new KvUser")
public final class KvUserSpec {
  /// Name of the KvCluster. You cannot change it later.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 40)
  public String cluster = "";

  /// Names of the user's roles.
  @Default("[]")
  @Size(max = 64)
  public List<String> roles = List.of();

  /// Name of the service account in the application's namespace whose tokens log in as this user.
  /// If not set, the operator writes a new password to the Secret CLUSTER-user-NAME there.
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 160)
  public @Nullable String serviceAccount;

  /// Namespace of the application, if it is not that of the cluster. The operator copies the
  /// ConfigMap CLUSTER-ca there. That namespace must agree, with the annotation
  /// ringhold.io/clusters: NAMESPACE.CLUSTER.
  @Pattern("^[a-z0-9][-a-z0-9]*$")
  @Size(max = 63)
  public @Nullable String applicationNamespace;

  /// Limit on the user's gets, puts, deletes and scan pages per second and member. 0: no limit.
  @Default("0")
  @Min(0)
  public long operationsPerSecond;

  /// Limit on the user's bytes of keys and values per second on each member. 0 means no limit.
  @Default("0")
  @Min(0)
  public long bytesPerSecond;
}
