package io.ringhold.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster that you want. The operator changes the cluster step by step until it is like this.
/// The status says what it is doing.
@ValidationRule(
    value = "self.replicationFactor in [1, 3, 5, 7]",
    message = "replicationFactor is 1, 3, 5 or 7: an even one survives no more failures")
@ValidationRule(
    value = "self.replicas >= self.replicationFactor",
    message =
        "replicas is below replicationFactor: every shard needs that many nodes. To stop the cluster and keep its data, set hibernated: true")
@ValidationRule(
    value = "!(self.paused && self.hibernated)",
    message = "paused means that the operator does nothing, so it cannot hibernate the cluster")
@ValidationRule(
    value = "self.shards == oldSelf.shards",
    message = "shards only says how many shards a new cluster gets; it cannot be changed later")
@ValidationRule(
    value =
        "!has(self.image.digest) || !has(oldSelf.image.digest) || self.version == oldSelf.version || self.image.digest != oldSelf.image.digest",
    message =
        "image.digest decides which image runs, so a new version needs its own digest. Change both, or remove image.digest")
@ValidationRule(
    value =
        "!has(oldSelf.tls) || (has(self.tls) && has(self.tls.secretName) == has(oldSelf.tls.secretName) && (!has(self.tls.secretName) || self.tls.secretName == oldSelf.tls.secretName))",
    message =
        "you cannot remove tls or change its secretName; you can change what is in the Secret")
@ValidationRule(
    value = "!has(self.tls) || !has(self.allowUnauthenticated) || !self.allowUnauthenticated",
    message =
        "allowUnauthenticated is for a cluster without tls, so remove it. To let callers without TLS into a cluster that has tls, set tls.allowPlaintext")
@ValidationRule(
    value =
        "has(self.tls) || !has(self.allowUnauthenticated) || self.allowUnauthenticated || (has(oldSelf.allowUnauthenticated) && !oldSelf.allowUnauthenticated)",
    message =
        "this change of allowUnauthenticated alone would not protect the cluster. Add tls with allowPlaintext: true in the same change")
@ValidationRule(
    value = "!has(self.external) || (has(self.tls) && !self.tls.allowPlaintext)",
    message =
        "external needs tls without allowPlaintext, or everybody outside could read and change all data")
@ValidationRule(
    value = "has(oldSelf.restoreFrom) || !has(self.restoreFrom)",
    message = "restoreFrom is only for a new cluster; for a running one use kv backup restore")
public final class KvClusterSpec {
  /// The largest number of members.
  public static final int REPLICAS_MAX = 200;

  // Defaults stand in the schema, so a resource that the API server has taken has a value
  // everywhere but where `@Nullable` says otherwise. A new field gets no default: the API server
  // would add it to every resource, and a released operator cannot read a field that it lacks.

  /// Tag of the server's image, for example 0.3.0. If you change it, the members are restarted one
  /// by one. Members that are not ready go first. A ready member is restarted only while all
  /// replicas are running and up to date. A version that is too old for the data does not start.
  @Required
  @Pattern("^[A-Za-z0-9_][-._A-Za-z0-9]{0,127}$")
  @Size(max = 128)
  public String version = "";

  @Default("{}")
  public Image image = new Image();

  /// Number of members, at least replicationFactor. Each member is a pod with its own volume. If
  /// you increase it, shards move to the new members. If you decrease it, lost members are removed
  /// first, then those with the highest numbers. Their shards move to other members before their
  /// volumes are deleted.
  @SpecReplicas
  @Default("3")
  @Min(1)
  @Max(REPLICAS_MAX)
  public int replicas = 3;

  /// Number of members that store each key: 1, 3, 5 or 7. With 3 the cluster works while one member
  /// is lost, with 5 while two are lost. If you change it, replicas are added or removed while the
  /// cluster serves. With 1, a lost disk loses its data.
  @Default("3")
  @Min(1)
  @Max(7)
  public int replicationFactor = 3;

  /// Number of shards of a new cluster. Shards are the parts that the keys are divided into. Each
  /// has one leader, which takes its writes. With more members than copies of each key, a rebalance
  /// splits shards until every member holds data. More shards make writes slower. You cannot change
  /// this field later.
  @Default("1")
  @Min(1)
  @Max(1024)
  public int shards = 1;

  /// CPU and memory of each member, as in `kubectl explain pod.spec.containers.resources`. Set a
  /// memory limit: the server uses half of it as its heap. A change restarts the members one by
  /// one.
  @Default("{}")
  public ResourceRequirements resources = new ResourceRequirements();

  @Required public Storage storage = new Storage();

  /// Encrypts everything that the members send and receive, and asks callers who they are. With
  /// `tls: {}` the operator makes and renews the certificates. It sets that in a new cluster,
  /// unless allowUnauthenticated is true. To add it to a running cluster, see allowPlaintext. You
  /// cannot remove it.
  public @Nullable Tls tls;

  /// If true, a new cluster gets no TLS, and whoever reaches a member can read and change
  /// everything. A cluster that already runs without TLS stays so, even if this is not set.
  public @Nullable Boolean allowUnauthenticated;

  public @Nullable ExternalAccess external;

  @Default("{}")
  public Topology topology = new Topology();

  @Default("{}")
  public Rollout rollout = new Rollout();

  @Default("{}")
  public Failover failover = new Failover();

  @Default("{}")
  public RebalanceSpec rebalance = new RebalanceSpec();

  @Default("{}")
  public PodSettings pod = new PodSettings();

  public @Nullable ServerSettings settings;

  /// Ids of disks to replace, from `status.members[].storeId`. The operator deletes their volumes
  /// one after the other, only when no shard loses its majority. Each member gets a new volume and
  /// copies its data from the other members. You can leave ids of replaced disks in the list.
  @Default("[]")
  @Size(max = 64)
  public List<@Size(max = 64) String> replaceDisks = List.of();

  /// Deprecated and ignored: use replaceDisks. The condition ReplaceIgnored gives the value of
  /// replaceDisks that replaces the disks of the members named here.
  @Default("[]")
  @Size(max = 8)
  public List<@Size(max = 64) String> replace = List.of();

  /// Names of members that you work on, for example orders-1. They keep their data, but lead no
  /// shard and get no requests, and their liveness probe does not restart them. Until the list is
  /// empty, the operator only repairs the cluster and finishes drains.
  @Default("[]")
  @Size(max = 8)
  public List<@Size(max = 64) String> maintenance = List.of();

  /// Set it to the current time to restart all members one by one. Every change of this field
  /// begins that restart immediately, even if you set a time in the future.
  @Size(max = 64)
  public @Nullable String restartTime;

  /// Deprecated: use restartTime. Every new text restarts all members one by one.
  @Size(max = 64)
  public @Nullable String restartAt;

  /// If true, the operator only reports status, renews the keys that verify service account tokens,
  /// and allows evictions that it had blocked. The cluster keeps working, but its certificates are
  /// not renewed: they expire after 30 to 90 days.
  @Default("false")
  public boolean paused;

  /// If true, the operator stops all pods as soon as all replicas are running and up to date and no
  /// shard moves. The volumes stay. Set it to false to start the pods again.
  @Default("false")
  public boolean hibernated;

  /// Fills a new cluster from a backup. The cluster is not Ready until that is done.
  public @Nullable RestoreFrom restoreFrom;

  public @Nullable RecoverySpec recover;

  /// Where the server's image comes from.
  public static final class Image {
    /// Registry and name of the image, without a tag.
    @Default("ringhold/kv-server")
    @Size(max = 255)
    public String repository = "ringhold/kv-server";

    /// Digest of the image, as sha256: and 64 hexadecimal digits. Members and backups then run
    /// exactly this image, wherever the tag points. Change it together with version.
    @Pattern("^sha256:[0-9a-f]{64}$")
    @Size(max = 71)
    // The hash of the pod settings must stay what an operator without this field has written.
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public @Nullable String digest;

    /// When Kubernetes downloads the image.
    @Default("IfNotPresent")
    public PullPolicy pullPolicy = PullPolicy.IfNotPresent;

    /// Names of the Secrets for the registry, in the namespace of the cluster.
    @Default("[]")
    @Size(max = 16)
    public List<String> pullSecrets = List.of();
  }

  /// As Kubernetes spells them.
  public enum PullPolicy {
    /// Kubernetes pulls the image at each start of a pod.
    Always,
    /// Kubernetes pulls the image only if the machine does not have it.
    IfNotPresent,
    /// The image must be on the machine already.
    Never
  }

  /// Certificates of the members.
  @ValidationRule(
      value = "!(has(self.secretName) && has(self.rotateTime))",
      message = "rotateTime is for the operator's certificates; replace your own in their Secret")
  @ValidationRule(
      value = "!has(self.secretName) || size(self.additionalHosts) == 0",
      message =
          "additionalHosts is for the operator's certificates; add the names to your own, with cert-manager in dnsNames or ipAddresses")
  public static final class Tls {
    /// Name of a Secret with ca.crt, tls.crt and tls.key, for example from cert-manager. The
    /// certificate needs the URI ringhold://NAMESPACE.NAME/node and the host names of the cluster's
    /// services. If not set, the operator makes the certificates.
    @Pattern(ObjectName.PATTERN)
    @Size(max = 253)
    public @Nullable String secretName;

    /// More DNS names and IPv4 addresses for the members' certificate, such as that of a load
    /// balancer. The members use the new certificate within two minutes, without a restart.
    @Default("[]")
    @Size(max = 32)
    public List<@Pattern(ObjectName.HOST) @Size(max = 253) String> additionalHosts = List.of();

    /// If true, members also accept connections without TLS, and these can read and change
    /// everything. Use it to add TLS to a running cluster, and set it to false when all
    /// applications use TLS. A change restarts the members one by one.
    @Default("false")
    public boolean allowPlaintext;

    /// Set it to the current time to replace the certificate authority and all certificates. The
    /// operator adds a new authority, replaces the certificates 5 minutes later, and removes the
    /// old authority after 5 more. No member restarts.
    @Size(max = 64)
    public @Nullable String rotateTime;
  }

  /// The volume of each member.
  @ValidationRule(
      value =
          "isQuantity(string(self.size)) && quantity(string(self.size)).isGreaterThan(quantity('0'))",
      message = "storage.size is an amount of bytes, for example 10Gi")
  @ValidationRule(
      value =
          "!has(self.nodeLabels) || self.nodeLabels.all(k, !k.lowerAscii().matches('zone|region|rack'))",
      message =
          "storage.nodeLabels takes labels that name one machine. With that of a zone, region or rack, volumes that still have their data would be deleted")
  public static final class Storage {
    /// Size of each volume, for example 10Gi. If you increase it, the volumes grow if their storage
    /// class allows it. If you decrease it, the operator checks that the data fits, and replaces
    /// the disks one by one. The members keep working meanwhile.
    @Required public Quantity size = new Quantity("10Gi");

    /// Storage class of the volumes. If not set, new volumes get the default class of Kubernetes.
    /// If you name another class, the operator replaces the disks one by one.
    @Pattern(ObjectName.OR_EMPTY)
    @Size(max = 253)
    public @Nullable String storageClassName;

    /// Keys of labels by which your storage driver ties a volume to one machine. The operator
    /// replaces such a volume when its machine is gone. It already knows kubernetes.io/hostname and
    /// the keys of TopoLVM, OpenEBS and DirectPV.
    @Size(max = 8)
    public @Nullable List<@Size(max = 317) String> nodeLabels;

    /// What happens to the volumes when the KvCluster is deleted.
    @Default("Retain")
    public WhenDeleted whenDeleted = WhenDeleted.Retain;
  }

  /// For the volumes of a KvCluster that is gone.
  public enum WhenDeleted {
    /// The volumes stay. A new KvCluster with the same name uses them.
    Retain,
    /// The volumes and all data are deleted.
    Delete
  }

  /// How the members are spread over zones and machines. A change restarts them one by one.
  @ValidationRule(
      value = "!has(self.minZones) || self.zones == 'Required'",
      message = "topology.minZones needs topology.zones: Required")
  public static final class Topology {
    /// Whether the members are spread evenly over the zones. The label topology.kubernetes.io/zone
    /// of a machine names its zone.
    @Default("Preferred")
    public Spread zones = Spread.Preferred;

    /// With zones: Required, the number of zones that the members need. While fewer zones have
    /// machines, each takes only one member, so that an autoscaler adds machines in other zones.
    /// The default is `status.defaultMinZones`, or else 1.
    @Min(1)
    @Max(7)
    // The hash of the pod settings must stay what an operator without this field has written.
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public @Nullable Integer minZones;

    /// Whether each member runs on its own machine.
    @Default("Required")
    public Spread hosts = Spread.Required;
  }

  /// Whether a spread is a must.
  public enum Spread {
    /// The pods must be spread. A pod waits until there is a suitable machine.
    Required,
    /// The pods are spread if possible, and are scheduled anyway if not.
    Preferred,
    /// The pods can run anywhere.
    Ignored
  }

  /// How members are restarted after a change: one by one, and a ready member only while every
  /// shard has all its replicas.
  public static final class Rollout {
    /// Seconds after which a restart counts as stuck: the condition Progressing then has the reason
    /// RolloutStuck. The rollout still waits until all replicas are running and up to date.
    @Default("600")
    @Min(1)
    public int readyTimeoutSeconds = DeprecatedFields.DEFAULT_SECONDS;

    /// Deprecated: use readyTimeoutSeconds. A duration such as 1h30m. It is used instead of
    /// readyTimeoutSeconds while that has its default value.
    @Pattern(DeprecatedFields.DURATION)
    @Size(max = 16)
    public @Nullable String readyTimeout;

    /// What happens if a new version of the operator creates the pods differently.
    @Default("Defer")
    public OnOperatorUpgrade onOperatorUpgrade = OnOperatorUpgrade.Defer;
  }

  /// Whether a change of the operator itself may restart pods.
  public enum OnOperatorUpgrade {
    /// The pods stay as they are until something else restarts them, for example restartTime. Until
    /// then the condition UpdatePending is true.
    Defer,
    /// The members are restarted one by one.
    Auto
  }

  /// What happens when the disk of a member is lost: the member gets a new disk and copies its data
  /// from the other members.
  public static final class Failover {
    /// Auto: the operator replaces a lost disk. Manual: only when you name it in replaceDisks.
    @Default("Auto")
    public Mode mode = Mode.Auto;

    /// Seconds to wait before a local disk is replaced because its machine is gone. A machine is
    /// gone if its Node object is deleted or has the taint node.kubernetes.io/out-of-service. If a
    /// machine is only down, the operator waits for it. Network volumes are not replaced, because
    /// another machine can use them.
    @Default("600")
    @Min(1)
    public int afterSeconds = DeprecatedFields.DEFAULT_SECONDS;

    /// Deprecated: use afterSeconds. A duration such as 1h30m. It is used instead of afterSeconds
    /// while that has its default value.
    @Pattern(DeprecatedFields.DURATION)
    @Size(max = 16)
    public @Nullable String after;
  }

  /// Who decides.
  public enum Mode {
    /// The operator replaces lost disks or rebalances shards by itself.
    Auto,
    /// The operator does so only when you ask for it.
    Manual
  }
}
