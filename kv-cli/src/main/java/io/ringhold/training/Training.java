package io.ringhold.training;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.Condition;
import io.ringhold.client.ConditionFailedException;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.ScanRange;
import io.ringhold.client.TlsFiles;
import io.ringhold.client.Txn;
import io.ringhold.tooling.console.Utf8;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The workload that `kv-server/train` runs to build the server's AOT cache. It is here because no
/// `kv` command makes many small requests, and an image has no compiler for a source program.
final class Training {
  private static final List<byte[]> KEYS =
      IntStream.range(0, 3000).mapToObj(i -> Utf8.bytes("k" + i)).toList();

  /// The keys that callers contend for. The training script has loaded them.
  private static final List<byte[]> CONTENDED = KEYS.subList(0, 16);

  private static final int VALUE_BYTES_MAX = 512;
  private static final int SMALL_CLIENTS = 32;

  private final KvClient client;

  private Training(KvClient client) {
    this.client = client;
  }

  /// @param arguments the address of the node, the number of rounds, and optionally the directory
  ///   of its certificates, with which every third round uses TLS
  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    var options = KvClientOptions.to(arguments[0]).withDeadline(Duration.ofSeconds(60));
    var secured = arguments.length > 2 ? options.withTls(filesIn(Path.of(arguments[2]))) : options;
    var smallClients =
        Stream.generate(() -> new SmallClient(arguments[0])).limit(SMALL_CLIENTS).toList();
    try (var plain = KvClient.connect(options);
        var tls = KvClient.connect(secured)) {
      for (int round = Integer.parseInt(arguments[1]); round > 0; round--) {
        KvClient client = round % 3 == 0 ? tls : plain;
        List<byte[]> led = ledBy(arguments[0], client.clusterMap());
        new Training(client).round(led);
        together(
            smallClients.stream().<Runnable>map(small -> () -> small.round(led, KEYS)).toList());
      }
      new Training(plain).rareRequests();
    } finally {
      smallClients.forEach(SmallClient::close);
    }
  }

  private static TlsFiles filesIn(Path directory) {
    return TlsFiles.trusting(directory.resolve("ca.crt"))
        .withCertificate(directory.resolve("tls.crt"), directory.resolve("tls.key"));
  }

  /// Returns the keys whose shards the node leads, or all keys while it leads no shard.
  private static List<byte[]> ledBy(String address, ClusterMap map) {
    var led =
        KEYS.stream()
            .filter(key ->
                map.leaderOf(map.shardOf(key))
                    .filter(node -> node.address().equals(address))
                    .isPresent())
            .toList();
    return led.isEmpty() ? KEYS : led;
  }

  /// Runs a short mix of puts and gets, so that the JVM profiles each kind of request before the
  /// code is hot. `led` has the keys that the node leads. Concurrent callers exercise batching.
  private void round(List<byte[]> led) throws InterruptedException, ExecutionException {
    repeat(1, 20, () -> put(led));
    repeat(1, 20, () -> put(KEYS));
    repeat(1, 50, () -> get(led));
    repeat(32, 10, () -> put(KEYS));
    repeat(32, 15, () -> put(led));
    repeat(32, 30, () -> get(led));
  }

  /// Sends transactions and other rare requests to get their code into the AOT cache, as a node
  /// replays such writes at startup. They come last, so as not to skew the JIT's other profiles.
  private void rareRequests() throws InterruptedException, ExecutionException {
    repeat(
        8,
        12,
        () -> {
          rewriteTwoKeys();
          client.put("", anyOf(CONTENDED), new byte[1], Condition.NONE, Duration.ofHours(1));
        });
    client.countSnapshot("", ScanRange.prefix(anyOf(CONTENDED)), _ -> {});
    client.deleteMany("", KEYS.subList(0, 1_000));
  }

  private void rewriteTwoKeys() {
    var txn = new Txn();
    for (int i :
        ThreadLocalRandom.current().ints(0, CONTENDED.size()).distinct().limit(2).toArray()) {
      byte[] key = CONTENDED.get(i);
      Entry entry = client.get("", key, ReadLevel.LINEARIZABLE).entry().orElseThrow();
      txn.ifVersion("", key, entry.version()).get("", key).put("", key, entry.value());
    }
    try {
      client.txn(txn);
    } catch (ConditionFailedException _) {
      // Conflicts are a part of the training.
    }
  }

  private static void repeat(int callers, int times, Runnable request)
      throws InterruptedException, ExecutionException {
    Runnable caller = () -> IntStream.range(0, times).forEach(_ -> request.run());
    together(Collections.nCopies(callers, caller));
  }

  private static void together(List<Runnable> callers)
      throws InterruptedException, ExecutionException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var done : threads.invokeAll(callers.stream().map(Executors::callable).toList())) {
        done.get();
      }
    }
  }

  private void put(List<byte[]> keys) {
    client.put("", anyOf(keys), anyValue(), Condition.NONE);
  }

  static byte[] anyValue() {
    return new byte[ThreadLocalRandom.current().nextInt(VALUE_BYTES_MAX)];
  }

  private void get(List<byte[]> keys) {
    client.get("", anyOf(keys), ReadLevel.LINEARIZABLE);
  }

  static byte[] anyOf(List<byte[]> keys) {
    return keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }
}
