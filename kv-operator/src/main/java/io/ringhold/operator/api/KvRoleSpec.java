package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the role permits. The operator undoes changes that you make with `kv role`.
@ValidationRule(
    value = "self.cluster == oldSelf.cluster",
    message = "you cannot change cluster; make a new KvRole")
public final class KvRoleSpec {
  /// Name of the KvCluster. You cannot change it later.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 40)
  public String cluster = "";

  /// The role permits all that its grants permit.
  @Default("[]")
  @Size(max = 64)
  public List<Grant> grants = List.of();

  /// Permissions for some keys, or for the cluster.
  @ValidationRule(
      value = "!has(self.prefix) || !(has(self.from) || has(self.to))",
      message = "use either prefix, or from and to")
  @ValidationRule(
      value =
          "!self.permissions.exists(p, p == 'Observe' || p == 'Admin') || !(has(self.keyspace) || has(self.prefix) || has(self.from) || has(self.to))",
      message = "Observe and Admin apply to the whole cluster, not to a keyspace or its keys")
  public static final class Grant {
    @Required
    @Size(min = 1, max = 5)
    public List<Permission> permissions = List.of();

    /// Name of a keyspace, or * for all. If not set, the grant is for the keyspace named default.
    public @Nullable String keyspace;

    /// The grant covers only the keys that begin with this text.
    public @Nullable String prefix;

    /// The grant covers only the keys from this one on.
    public @Nullable String from;

    /// The grant covers only the keys before this one.
    public @Nullable String to;
  }

  /// What a grant allows.
  public enum Permission {
    /// Get and scan keys.
    Read,
    /// Put and delete keys. Deletes and conditional writes also need Read.
    Write,
    /// Allows nothing, but logs each read and write of the keys.
    Audit,
    /// See nodes, shards, keyspaces and their health.
    Observe,
    /// Do everything: read and write all keys, and change the cluster, its users and its roles.
    Admin
  }
}
