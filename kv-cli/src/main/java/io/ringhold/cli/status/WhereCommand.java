package io.ringhold.cli.status;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.ClusterMap.Node;
import io.ringhold.client.ClusterMap.Shard;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "where",
    header = "Shows the shard of a key and the nodes that hold it.",
    description = "The key does not have to exist.")
public final class WhereCommand extends ClientCommand {
  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public WhereCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      if (!keyspace.name().equals("default")
          && availability(client) instanceof Keyspace.Available available) {
        show(available);
        return ExitCode.OK;
      }
      ClusterMap map = client.clusterMap();
      Shard shard = map.shards().get(map.shardOf(Utf8.bytes(key)));
      if (connection.json()) {
        console.line(json(shard));
      } else {
        String leader = shard.leader();
        String address =
            leader == null
                ? ""
                : map.node(leader).map(Node::address).map(a -> " (" + a + ")").orElse("");
        console.line(
            "shard %d, leader %s%s, replicas %s"
                .formatted(
                    shard.shard(),
                    leader == null ? "unknown" : leader,
                    address,
                    String.join(" ", shard.replicas())));
      }
    }
    return ExitCode.OK;
  }

  private Keyspace.@Nullable Available availability(KvClient client) {
    List<Keyspace> keyspaces;
    try {
      keyspaces = client.admin().cluster().known().keyspaces();
    } catch (KvException e) {
      console.say(
          "kv: this holds only if the keyspace is STRONG; its mode cannot be looked up: "
              + e.reason());
      return null;
    }
    return keyspaces.stream()
        .filter(one -> one.name().equals(keyspace.name()))
        .findFirst()
        .orElseThrow(() -> Failure.refused("there is no keyspace " + keyspace.name()))
        .available();
  }

  private void show(Keyspace.Available available) {
    int shard = available.shardOf(Utf8.bytes(key));
    List<String> nodes = available.shards().get(shard);
    if (connection.json()) {
      var replicas = Json.texts(nodes);
      console.line(RecordForm.of(Utf8.bytes(key)).with("shard", shard).with("replicas", replicas));
    } else {
      console.line(
          "shard %d of keyspace %s, no leader, replicas %s"
              .formatted(shard, keyspace.name(), String.join(" ", nodes)));
    }
  }

  private Json json(Shard shard) {
    return RecordForm.of(Utf8.bytes(key))
        .with("shard", shard.shard())
        .with("leader", shard.leader() == null ? new Json.Null() : new Json.Text(shard.leader()))
        .with("term", shard.term())
        .with("replicas", Json.texts(shard.replicas()));
  }
}
