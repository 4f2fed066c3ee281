package io.ringhold.server.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Sharding;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.StorageKeys;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Identifies a cluster snapshot by the node on which each shard is pinned. With its text form a
/// client can continue at any node. It grants no access: each page is authorized separately.
///
/// @param pin a random id, so that no client can end another's snapshot
/// @param reader a random id among those who share the pin, for the same reason; empty if the pin
///   is not shared
/// @param sharding the shards when the snapshot was taken. Later splits do not matter
/// @param nodes the node that holds the pin of each shard
/// @param nextKeyspace keyspaces with this id or a higher one were created later
/// @param only null for a snapshot of all keys. Otherwise `sharding` and `nodes` have one part
public record SnapshotToken(
    String pin,
    String reader,
    Sharding sharding,
    List<String> nodes,
    long nextKeyspace,
    @Nullable OneHash only) {
  /// The most shards in a token. The limit is far above any cluster's, and is needed because the
  /// text comes from a client and each shard costs a thread.
  private static final int SHARDS_MAX = 4_096;

  /// The keys with one hash, and the shard that had them.
  public record OneHash(long hash, int shard) {
    private String text() {
      return Long.toHexString(hash) + "@" + shard;
    }

    private static @Nullable OneHash of(String word) {
      int at = word.indexOf('@');
      return at < 0
          ? null
          : new OneHash(
              Long.parseUnsignedLong(word.substring(0, at), 16),
              Integer.parseInt(word.substring(at + 1)));
    }
  }

  public SnapshotToken(String pin, Sharding sharding, List<String> nodes, long nextKeyspace) {
    this(pin, "", sharding, nodes, nextKeyspace, null);
  }

  SnapshotToken readBy(String sharer) {
    return new SnapshotToken(pin, sharer, sharding, nodes, nextKeyspace, only);
  }

  SnapshotToken before(long keyspace) {
    return new SnapshotToken(pin, reader, sharding, nodes, keyspace, only);
  }

  /// Returns the shard number of a part: `part` itself, or the only shard of a one-shard snapshot.
  int shardOf(int part) {
    return only == null ? part : only.shard();
  }

  /// Whether the snapshot has all keys of a range of storage keys.
  public boolean covers(KeyRange range) {
    return only == null
        || Objects.equals(range.from(), range.to())
        || StorageKeys.commonHash(range).equals(OptionalLong.of(only.hash()));
  }

  public String text() {
    String kind = only != null ? only.text() : sharding.wasSplit() ? "split" : "equal";
    var text = new StringJoiner(" ").add(reader.isEmpty() ? pin : pin + "/" + reader).add(kind);
    List<Long> starts = sharding.starts();
    for (int shard = 0; shard < nodes.size(); shard++) {
      text.add(Long.toHexString(starts.get(shard))).add(nodes.get(shard));
    }
    text.add(Long.toString(nextKeyspace));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.toString().getBytes(UTF_8));
  }

  public static SnapshotToken of(String text) {
    try {
      List<String> words =
          List.of(new String(Base64.getUrlDecoder().decode(text), UTF_8).split(" ", -1));
      int shards = words.size() / 2 - 1;
      if (shards < 1 || shards > SHARDS_MAX) {
        throw new IllegalArgumentException();
      }
      List<Long> starts = new ArrayList<>();
      List<String> nodes = new ArrayList<>();
      for (int shard = 1; shard <= shards; shard++) {
        starts.add(Long.parseUnsignedLong(words.get(2 * shard), 16));
        nodes.add(words.get(2 * shard + 1));
      }
      String[] ids = words.getFirst().split("/", 2);
      var token =
          new SnapshotToken(
              ids[0],
              ids.length == 2 ? ids[1] : "",
              words.get(1).equals("split") ? Sharding.of(starts) : Sharding.equal(shards),
              nodes,
              Long.parseLong(words.getLast()),
              shards == 1 ? OneHash.of(words.get(1)) : null);
      if (token.text().equals(text)) {
        return token;
      }
    } catch (IllegalArgumentException _) {
      // The error is thrown below.
    }
    throw Errors.invalid(
        "INVALID_POSITION",
        "this is no snapshot that a node has returned; nothing was read. Send the text of the last page unchanged, or an empty one for a new snapshot");
  }
}
