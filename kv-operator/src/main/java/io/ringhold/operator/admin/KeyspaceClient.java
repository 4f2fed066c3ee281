package io.ringhold.operator.admin;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.CaseFormat;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.api.admin.v1.Quorums;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.SetQuorumsRequest;
import io.ringhold.operator.api.KvKeyspaceSpec;
import java.util.Optional;
import java.util.function.Consumer;

/// Creates, changes and drops one keyspace. Each change carries the epoch at which the keyspace was
/// read, so it cannot hit a newer keyspace of the same name.
public record KeyspaceClient(AdminClient admin, String name) {
  public sealed interface Result {
    /// @param id an id that no other keyspace of any cluster has
    record Applied(String id) implements Result {}

    /// The keyspace exists with this mode and policy, and was left alone.
    record OtherMode(String mode) implements Result {}
  }

  /// Creates the keyspace if it is missing, and sets its quota or quorums as in the spec, unless it
  /// has another mode or policy. `created` gets a new keyspace's id first, as the rest can fail.
  public Result apply(KvKeyspaceSpec spec, Consumer<String> created) throws AdminCallException {
    ClusterResponse cluster = cluster();
    Keyspace wanted = wire(spec);
    Keyspace there = find(cluster).orElse(null);
    long epoch = cluster.getEpoch();
    if (there == null) {
      var request = CreateKeyspaceRequest.newBuilder().setName(name).setEpoch(epoch);
      if (wanted.hasAvailable()) {
        request.setAvailable(wanted.getAvailable());
      }
      var response = admin.call(stub -> stub.createKeyspace(request.build()));
      there = response.getKeyspace();
      epoch = response.getEpoch();
      created.accept(id(cluster, there));
    }
    if (!mode(there).equals(mode(wanted))) {
      return new Result.OtherMode(mode(there));
    }
    change(there, wanted, epoch);
    return new Result.Applied(id(cluster, there));
  }

  /// Updates the keyspace's quota or its quorums. A keyspace has only one of the two.
  private void change(Keyspace there, Keyspace wanted, long epoch) throws AdminCallException {
    Quorums quorums = wanted.getAvailable().getQuorums();
    if (!there.getQuota().equals(wanted.getQuota())) {
      var request = SetKeyspaceQuotaRequest.newBuilder().setName(name).setQuota(wanted.getQuota());
      admin.call(stub -> stub.setKeyspaceQuota(request.setEpoch(epoch).build()));
    } else if (wanted.getAvailable().hasQuorums()
        && !there.getAvailable().getQuorums().equals(quorums)) {
      var request = SetQuorumsRequest.newBuilder().setName(name).setQuorums(quorums);
      admin.call(stub -> stub.setQuorums(request.setEpoch(epoch).build()));
    }
  }

  /// Drops the keyspace if it exists and has this `id`, the one that [#apply] has reported.
  public void drop(String id) throws AdminCallException {
    ClusterResponse cluster = cluster();
    if (find(cluster).filter(there -> id(cluster, there).equals(id)).isPresent()) {
      var request = DropKeyspaceRequest.newBuilder().setName(name).setEpoch(cluster.getEpoch());
      admin.call(stub -> stub.dropKeyspace(request.build()));
    }
  }

  private ClusterResponse cluster() throws AdminCallException {
    return admin.call(stub -> stub.cluster(ClusterRequest.getDefaultInstance()));
  }

  private Optional<Keyspace> find(ClusterResponse cluster) {
    return cluster.getKeyspacesList().stream().filter(one -> one.getName().equals(name)).findAny();
  }

  private static String id(ClusterResponse cluster, Keyspace keyspace) {
    return cluster.getClusterId() + "/" + keyspace.getId();
  }

  private static String mode(Keyspace keyspace) {
    String policy = keyspace.getAvailable().getPolicy().name();
    return keyspace.hasAvailable()
        ? "mode Available and policy "
            + CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, policy)
        : "mode Strong";
  }

  private static Keyspace wire(KvKeyspaceSpec spec) {
    var keyspace = Keyspace.newBuilder();
    if (spec.quota != null) {
      long bytes =
          spec.quota.bytes == null ? 0 : Quantity.getAmountInBytes(spec.quota.bytes).longValue();
      keyspace.setQuota(KeyspaceSize.newBuilder().setBytes(bytes).setKeys(spec.quota.keys));
    }
    if (spec.mode == KvKeyspaceSpec.KeyspaceMode.Available) {
      String policy = requireNonNullElse(spec.policy, KvKeyspaceSpec.Policy.Siblings).name();
      var available =
          Available.newBuilder()
              .setPolicy(
                  Available.Policy.valueOf(
                      CaseFormat.UPPER_CAMEL.to(CaseFormat.UPPER_UNDERSCORE, policy)));
      if (spec.quorums != null) {
        available.setQuorums(
            Quorums.newBuilder()
                .setN(spec.quorums.replicas)
                .setR(spec.quorums.read)
                .setW(spec.quorums.write));
      }
      keyspace.setAvailable(available);
    }
    return keyspace.build();
  }
}
