package io.ringhold.verify.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.DeleteRangeRequest;
import io.ringhold.api.v1.EditRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.RequestIdentity;
import io.ringhold.client.Condition;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Written;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Sends a [Verb] to the cluster, and formats the response as the checker expects it.
record VerbCalls(KvClient kv, RandomNodeClient nodes, String keyspace, Random random) {
  Outcome call(Verb verb) {
    List<byte[]> keys =
        verb.keys().stream().map(key -> (verb.folder() + key).getBytes(UTF_8)).toList();
    byte[] key = keys.getFirst();
    byte[] value = Long.toString(verb.number()).getBytes(UTF_8);
    ScanRange range = ScanRange.prefix(key);
    return switch (verb.name()) {
      case SET -> wrote(verb, verb.number(), kv.put(keyspace, key, value, Condition.NONE));
      case KEEP_TTL ->
          wrote(verb, verb.number(), kv.putKeepingTtl(keyspace, key, value, Condition.NONE));
      case SET_TTL ->
          kv.setTtl(keyspace, key, Duration.ofHours(verb.number()), Condition.NONE)
              .map(written -> wrote(verb, true, written))
              .orElse(verb.answered(false));
      case INCREMENT -> {
        var sum = kv.increment(keyspace, key, verb.number());
        yield verb.answered(sum.number(), sum.receipt(), sum.version());
      }
      case DELETE_MANY -> verb.answered(kv.deleteMany(keyspace, keys));
      case DELETE_RANGE ->
          verb.answered(
              random.nextBoolean() ? kv.deleteRange(keyspace, range) : deleteAtAnyNode(range));
      case GET_MANY ->
          verb.answered(
              kv.getMany(keyspace, keys, ReadLevel.LINEARIZABLE).stream()
                  .map(read -> read.entry().map(VerbCalls::shown).orElse("nothing"))
                  .toList());
      // How much is left depends on the clock of the node that answers, which a fault may have set.
      case GET_TTL ->
          verb.answered(
              kv.ttl(keyspace, key)
                  .map(left -> left.isZero() ? "stays" : "expires")
                  .orElse("nothing"));
      case COUNT -> verb.answered(kv.count(keyspace, range));
      case SCAN_KEYS -> verb.answered(scanKeys(verb.folder(), range));
    };
  }

  Outcome incrementAtAnyNode(Verb verb, RequestIdentity identity) {
    var request =
        EditRequest.newBuilder()
            .setKeyspace(keyspace)
            .setKey(WorkloadProtos.bytes(verb.folder() + verb.keys().getFirst()))
            .setIdentity(identity);
    request.getIncrementBuilder().setBy(verb.number());
    var sum = nodes.ask(KvGrpc.getEditMethod(), request.build(), random);
    return verb.answered(
        sum.getNumber(), WorkloadProtos.receipt(sum.getReceipt()), sum.getVersion());
  }

  /// Deletes a range with one `DeleteRange` call, which the client library does not use.
  private long deleteAtAnyNode(ScanRange range) {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKeyspace(keyspace)
            .setStart(ByteString.copyFrom(range.from()))
            .setEnd(ByteString.copyFrom(range.to()));
    return nodes.ask(KvGrpc.getDeleteRangeMethod(), request.build(), random).getKeys();
  }

  private List<String> scanKeys(String folder, ScanRange range) {
    List<String> keys = new ArrayList<>();
    try (var scan = kv.scanKeys(keyspace, range)) {
      scan.forEachRemaining(entry -> keys.add(text(entry.key()).replace(folder, "")));
    }
    return keys;
  }

  /// Formats an entry's value and its TTL, rounded to a multiple of 1,000 hours to hide clock skew.
  private static String shown(Entry entry) {
    long hours =
        entry.expiresAt() instanceof Instant end
            ? Duration.between(Instant.now(), end).plusHours(500).toHours() / 1_000 * 1_000
            : 0;
    return text(entry.value()) + "/" + hours + "h";
  }

  private static Outcome wrote(Verb verb, Object answer, Written written) {
    return verb.answered(answer, written.receipt(), written.version());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
