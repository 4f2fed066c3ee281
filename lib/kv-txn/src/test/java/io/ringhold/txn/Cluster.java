package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.Tally.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The shards as they are now. After any log entry one may restart, move or be split.
final class Cluster {
  /// Keys with the same first letter stay in one shard, as those of one `{tag}` do.
  static final List<Bytes> TAGS = Stream.of("a", "b", "c", "d", "e", "f").map(Bytes::utf8).toList();

  static final List<Bytes> KEYS =
      Stream.concat(TAGS.stream(), Stream.of("f1", "f2").map(Bytes::utf8)).toList();

  private final Stage stage;
  private final List<Shard> shards = new ArrayList<>();

  /// Shards that have ended, with the one that now answers at their address.
  private final Map<Shard, Shard> heirs = new HashMap<>();

  Cluster(Stage stage, int count) {
    this.stage = stage;
    // As with hashes, the order of the keys says nothing about their shards.
    var ring = new ArrayList<>(TAGS);
    Collections.shuffle(ring, stage.world.random);
    for (int id = 0; id < count; id++) {
      int from = id * ring.size() / count;
      shards.add(
          Shard.found(stage, id, keysOf(ring.subList(from, (id + 1) * ring.size() / count))));
    }
  }

  static List<Bytes> keysOf(List<Bytes> tags) {
    return tags.stream().flatMap(tag -> KEYS.stream().filter(key -> key.startsWith(tag))).toList();
  }

  private static List<Bytes> tagsOf(Shard shard) {
    return shard.keys.stream().filter(TAGS::contains).toList();
  }

  List<Shard> shards() {
    return List.copyOf(shards);
  }

  /// Asks whoever is at a shard's address. Empty if nobody answers.
  <R> Optional<R> ask(Shard address, Bytes key, Function<Shard, R> request, R elsewhere) {
    Shard shard = address;
    while (heirs.get(shard) instanceof Shard heir) {
      shard = heir;
    }
    boolean serves = shards.contains(shard) || stage.flaw == Flaw.SPLIT_SHARD_KEEPS_ALL_KEYS;
    if (!serves || !shard.keys.contains(key)) {
      return Optional.of(elsewhere);
    }
    if (!shard.isUp()) {
      return Optional.empty();
    }
    R reply = request.apply(shard);
    upset(shard);
    return shard.isUp() ? Optional.of(reply) : Optional.empty();
  }

  private void upset(Shard shard) {
    int share = stage.weather.upsets();
    if (!shards.contains(shard)) {
      return;
    }
    if (stage.strikes(share)) {
      stage.tally.countIf(hasIntents(shard), Event.RESTART_WITH_INTENTS);
      shard.restart();
    } else if (stage.strikes(share)) {
      stage.tally.countIf(hasIntents(shard), Event.MOVE_WITH_INTENTS);
      if (stage.flaw != Flaw.SPLIT_SHARD_KEEPS_ALL_KEYS) {
        shards.set(shard.id, shard.successor(shard.id, shard.keys));
      }
    } else if (tagsOf(shard).size() > 1 && stage.strikes(share)) {
      split(shard);
    }
  }

  private void split(Shard shard) {
    List<Bytes> tags = tagsOf(shard);
    int border = shard.keys.indexOf(tags.get(stage.world.between(1, tags.size() - 1)));
    Shard parent = shard.successor(shard.id, shard.keys.subList(0, border));
    Shard child = shard.successor(shards.size(), shard.keys.subList(border, shard.keys.size()));
    shards.set(shard.id, parent);
    shards.add(child);
    if (stage.flaw != Flaw.SPLIT_SHARD_KEEPS_ALL_KEYS) {
      heirs.put(shard, parent);
    }
    stage.tally.countIf(hasIntents(parent) && hasIntents(child), Event.SPLIT_WITH_INTENTS);
    stage.tally.countIf(
        child.rows().stream().anyMatch(row -> row instanceof TxnRow.Decision && !row.isFinished()),
        Event.SPLIT_WITH_AN_OPEN_DECISION);
  }

  private static boolean hasIntents(Shard shard) {
    return shard.rows().stream().anyMatch(TxnRow.Intent.class::isInstance);
  }
}
