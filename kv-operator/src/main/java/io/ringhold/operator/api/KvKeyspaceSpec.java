package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import org.jspecify.annotations.Nullable;

/// The keyspace that you want. The operator undoes changes that you make to its quota and quorums
/// with `kv keyspace`.
@ValidationRule(
    value = "self.cluster == oldSelf.cluster",
    message = "you cannot change cluster; make a new KvKeyspace")
@ValidationRule(
    value =
        "self.mode == oldSelf.mode && (has(self.policy) ? self.policy : 'Siblings') == (has(oldSelf.policy) ? oldSelf.policy : 'Siblings')",
    message = "mode and policy are fixed when the keyspace is created")
@ValidationRule(
    value = "self.mode == 'Available' || !(has(self.policy) || has(self.quorums))",
    message = "policy and quorums need mode: Available")
@ValidationRule(
    value = "self.mode == 'Strong' || !has(self.quota)",
    message = "quota needs mode: Strong")
public final class KvKeyspaceSpec {
  /// Name of the KvCluster. You cannot change it later.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 40)
  public String cluster = "";

  /// How writes are replicated. You cannot change it later.
  @Default("Strong")
  public KeyspaceMode mode = KeyspaceMode.Strong;

  /// What becomes of concurrent writes in an Available keyspace. If not set, the policy is
  /// Siblings. You cannot change it later.
  public @Nullable Policy policy;

  public @Nullable Quorums quorums;

  public @Nullable Quota quota;

  /// What happens to the keyspace when this resource is deleted.
  @Default("Retain")
  public DeletionPolicy whenDeleted = DeletionPolicy.Retain;

  /// The consistency of a keyspace.
  public enum KeyspaceMode {
    /// Linearizable. Each write needs a majority.
    Strong,
    /// Takes writes without a majority.
    Available
  }

  /// How concurrent writes are merged.
  public enum Policy {
    /// A key keeps the values of all concurrent writes, and a read returns them all.
    Siblings,
    /// Of concurrent writes to a key, the latest one stays, and the others are lost.
    LastWriteWinsMayLoseData,
    /// Each value is a counter.
    Counter,
    /// Each value is a set, in which an addition wins over a concurrent removal.
    AddWinsSet
  }

  /// For the keyspace of a KvKeyspace that is deleted.
  public enum DeletionPolicy {
    /// The keyspace and its keys stay.
    Retain,
    /// The keyspace is dropped with all its keys, but only if this resource has created it.
    Delete
  }

  /// N, R and W of an Available keyspace. If not set, a new keyspace gets the replicationFactor of
  /// the cluster and majorities, and an existing one keeps what it has.
  @ValidationRule(
      value = "self.read <= self.replicas && self.write <= self.replicas",
      message = "read and write cannot be more than replicas")
  public static final class Quorums {
    // The fields are not called n, r and w, because kubectl reads the YAML key n as false.

    /// N, the number of members that store each key.
    @Required
    @Min(1)
    @Max(KvClusterSpec.REPLICAS_MAX)
    public int replicas;

    /// R, the number of replicas that must answer a read.
    @Required
    @Min(1)
    @Max(KvClusterSpec.REPLICAS_MAX)
    public int read;

    /// W, the number of replicas that must store a write.
    @Required
    @Min(1)
    @Max(KvClusterSpec.REPLICAS_MAX)
    public int write;
  }

  /// A Strong keyspace that has reached its quota refuses puts. If not set, there is no limit.
  @ValidationRule(
      value =
          "!has(self.bytes) || string(self.bytes).matches('^[0-9]{1,15}$|^[0-9]{1,6}([.][0-9]{1,3})?([kMGT]|[KMGT]i)$')",
      message = "quota.bytes is an amount of bytes, for example 10Gi")
  public static final class Quota {
    /// Limit on the size of all keys and values, for example 10Gi. It counts one copy, not
    /// compressed. 0 means no limit.
    public @Nullable Quantity bytes;

    /// Limit on the number of keys. 0 means no limit.
    @Default("0")
    @Min(0)
    public long keys;
  }
}
