package io.ringhold.server.boot;

import io.quarkus.runtime.annotations.StaticInitSafe;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// The node's configuration, `ringhold.*` or `RINGHOLD_*`. Other packages get plain values, so that
/// they do not depend on its source.
@StaticInitSafe
@ConfigMapping(prefix = "ringhold")
public interface ServerConfig {
  /// Name of the cluster; written on each disk, so that nodes of two clusters never mix.
  @WithDefault("local")
  String cluster();

  /// The name of this node, which must be unique in its cluster.
  @WithDefault("node-0")
  String node();

  /// The directory for all of the node's data. It has no default outside of dev mode.
  Optional<String> dataDir();

  /// The nodes that found the cluster, as comma-separated `name=grpcHost:port/raftHost:port`. The
  /// first one creates the cluster after `kv-server init`, so all founders need the same list in
  /// the same order. A node that is not listed joins the cluster through the listed ones.
  Optional<List<String>> members();

  /// This node's address, `grpcHost:port/raftHost:port`. It is used only if [#members] omits it.
  Optional<String> advertise();

  /// The node's failure domain, such as a rack or an availability zone.
  Optional<String> zone();

  /// Directory with files about the cluster, which may change while the node runs. See
  /// [io.ringhold.server.membership.ClusterInfo].
  Optional<String> clusterInfoDir();

  /// The deprecated name of [#clusterInfoDir].
  Optional<String> factsDir();

  /// This node's machine. If [#zone] is unset, [#clusterInfoDir] gives the zone of this machine.
  Optional<String> machine();

  /// The number of shards of a new cluster; by default, enough to give every founder a replica. It
  /// has no effect once the cluster is founded.
  OptionalInt shards();

  /// Replicas of each shard of a new cluster. Later only `kv replication` changes the number.
  @WithDefault("3")
  int replication();

  /// The address of the network interface on which the node's ports listen. [DefaultHost] replaces
  /// this default with all interfaces where that is safe or asked for.
  @WithDefault("127.0.0.1")
  String host();

  /// `true` lets a node listen on the network although it serves callers without a login. It is a
  /// text because Quarkus would take a mistyped boolean for `false`.
  @WithDefault("false")
  String allowUnauthenticated();

  @WithDefault("7400")
  int grpcPort();

  @WithDefault("7500")
  int raftPort();

  @WithDefault("7600")
  int httpPort();

  /// If given, the HTTP API answers only to these names, to `localhost` and to IP addresses.
  Optional<List<String>> httpHosts();

  @WithDefault("7700")
  int managementPort();

  /// The directory with the node's certificate, its key and the trusted CAs. Without one everything
  /// goes over the network in plain text, and whoever reaches a port may do everything. See
  /// [io.ringhold.server.tls.Certificates].
  Optional<String> tlsDir();

  /// How a node with certificates treats connections without TLS: `refuse` them, `accept` them, or
  /// accept them and also connect to other nodes without TLS (`send`).
  @WithDefault("refuse")
  String plaintext();

  /// The free disk space in MiB below which the node refuses new data. Deletes may use part of it.
  @WithDefault("256")
  long diskFreeMibMin();

  /// The most entries in all Raft logs of the node. By default, what fits in an eighth of the heap.
  OptionalLong logEntriesMax();

  /// The MiB per second that flushes and compactions may write together; 0 means no limit.
  @WithDefault("256")
  int compactionMibPerSecond();

  /// How long a shard keeps its changes for watchers and backups.
  @WithDefault("60")
  int historyMinutes();

  /// How many MiB of changes each shard keeps for watchers and backups.
  @WithDefault("256")
  int historyMib();

  /// The format of the log: `text` or `json`.
  @WithDefault("text")
  String logFormat();

  /// The URL of an OTLP collector. Without one, tracing is off.
  Optional<String> tracingEndpoint();

  /// The fraction of requests that are traced, among those without a `traceparent` header.
  @WithDefault("0.01")
  double tracingSampleRatio();

  /// The factor by which tests scale all timeouts: see [io.ringhold.server.time.Timing].
  @WithDefault("1")
  double timeoutScale();
}
