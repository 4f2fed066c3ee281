package io.ringhold.verify.workload;

import com.google.protobuf.ByteString;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A client that sends every [Verb] under its own key prefixes, and increments a key together with
/// the others. It waits until the cluster's feature level allows these requests.
final class VerbClient {
  private static final int FEATURE_LEVEL = 9;
  private static final int STEPS_PER_FOLDER = 40;

  /// How many increments a shared counter gets before a new key replaces it. It is low, because an
  /// increment of unknown outcome can mask another one that was applied twice.
  private static final int INCREMENTS_PER_KEY = 30;

  private final int process;
  private final KvClient kv;
  private final VerbCalls calls;
  private final OperationRecorder recorder;
  private final Random random;
  private final AtomicLong increments;
  private final Resolver resolver;
  private ByteString clientId = WorkloadProtos.newClientId();
  private boolean isSupported;
  private int folders;
  private int steps;

  /// Creates a client. All clients share `increments`, which numbers their increment requests.
  VerbClient(
      int process,
      KvClient kv,
      RandomNodeClient nodes,
      WorkloadRunner.Options options,
      AtomicLong increments,
      Resolver resolver,
      Consumer<Operation> history) {
    this.process = process;
    this.kv = kv;
    this.resolver = resolver;
    this.increments = increments;
    random = new Random(options.seed() + process);
    calls = new VerbCalls(kv, nodes, options.keyspace(), random);
    recorder = new OperationRecorder(process, history);
  }

  void step() {
    isSupported = isSupported || clusterHasVerbs();
    if (!isSupported) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    } else if (random.nextInt(4) == 0) {
      incrementTwiceUnderOneIdentity();
    } else {
      Verb verb = next();
      if (recorder.record(null, verb, () -> calls.call(verb)) instanceof Outcome.Unknown
          || ++steps == STEPS_PER_FOLDER) {
        folders++;
        steps = 0;
      }
    }
  }

  private boolean clusterHasVerbs() {
    try {
      return kv.admin().cluster().known().featureLevel() >= FEATURE_LEVEL;
    } catch (KvException _) {
      return false;
    }
  }

  private void incrementTwiceUnderOneIdentity() {
    long id = increments.incrementAndGet();
    var verb =
        new Verb(Verb.Name.INCREMENT, Verb.SHARED + id / INCREMENTS_PER_KEY + "/", List.of("a"), 1);
    var identity = WorkloadProtos.identity(clientId, id, id);
    var write =
        resolver.track(by ->
            by.record("increment " + id, verb, () -> calls.incrementAtAnyNode(verb, identity)));
    write.send(recorder);
    write.send(recorder);
    if (write.isUnknown()) {
      clientId = WorkloadProtos.newClientId();
    }
  }

  private Verb next() {
    String folder = Verb.PREFIX + process + "." + folders + "/";
    if (steps < Verb.KEYS.size()) {
      return new Verb(Verb.Name.SET, folder, List.of(Verb.KEYS.get(steps)), steps);
    }
    List<Verb.Name> names = List.of(Verb.Name.values());
    Verb.Name name = names.get(random.nextInt(names.size()));
    List<String> keys = new ArrayList<>(Verb.KEYS);
    Collections.shuffle(keys, random);
    return switch (name) {
      case SET, KEEP_TTL, INCREMENT ->
          new Verb(name, folder, keys.subList(0, 1), random.nextInt(-999, 1000));
      // No run is so long that a value expires.
      case SET_TTL -> new Verb(name, folder, keys.subList(0, 1), 1000L * random.nextInt(3));
      case GET_TTL, DELETE_RANGE, COUNT, SCAN_KEYS -> new Verb(name, folder, keys.subList(0, 1), 0);
      case DELETE_MANY -> new Verb(name, folder, keys.subList(0, 2), 0);
      case GET_MANY -> new Verb(name, folder, keys, 0);
    };
  }
}
