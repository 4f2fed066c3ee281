package io.ringhold.verify.nemesis;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.workload.OperationRecorder;
import io.ringhold.verify.workload.RandomNodeClient;
import io.ringhold.verify.workload.WorkloadProtos;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// A fault whose clients never acknowledge responses, so each replica would have to keep all of
/// them in memory to deduplicate retries. The responses are as large as they can be.
///
/// They do not use the client library, which acknowledges. They delete keys that never existed, so
/// the history only needs to know how many versions that took.
record SessionFaults(ProcessCluster cluster, FaultLog log, Consumer<Operation> history) {
  private static final int CLIENTS = 8;
  private static final int OPERATIONS_PER_BATCH = 1_000;

  /// The pause between a client's requests, which leaves processor time to the nodes.
  private static final int PAUSE_MILLIS = 500;

  private static final int MILLIS_MIN = 10_000;
  private static final int MILLIS_MAX = 20_000;

  List<Fault> faults() {
    return List.of(new Fault(FaultKind.SESSIONS, "nothing acknowledged", 1, this::run));
  }

  private void run(Fault fault, Random random) throws InterruptedException {
    var what = "%d clients, %,d operations a batch".formatted(CLIENTS, OPERATIONS_PER_BATCH);
    List<Thread> clients = new ArrayList<>();
    try (var nodes =
            new RandomNodeClient(cluster.options(), cluster.endpoints(), cluster::endpoints);
        var _ = log.begin(fault, what, Outage.NONE)) {
      for (int i = 1; i <= CLIENTS; i++) {
        var recorder = new OperationRecorder(-i, history); // the others count from 0
        byte[] id = new byte[16];
        random.nextBytes(id);
        long seed = random.nextLong();
        clients.add(
            Thread.ofVirtual()
                .name("endless-session")
                .start(() -> send(ByteString.copyFrom(id), nodes, recorder, new Random(seed))));
      }
      Thread.sleep(random.nextInt(MILLIS_MIN, MILLIS_MAX));
    } finally {
      clients.forEach(Thread::interrupt);
      for (Thread client : clients) {
        client.join(); // its last batch belongs to the history too
      }
    }
  }

  private static void send(
      ByteString client, RandomNodeClient nodes, OperationRecorder recorder, Random random) {
    BatchRequest.Builder batch = batch(random.nextLong());
    for (long request = 1; !Thread.currentThread().isInterrupted(); request++) {
      // acknowledged_below stays 0.
      batch.setIdentity(WorkloadProtos.identity(client, request, 0));
      var _ =
          recorder.record(
              null,
              new Action.Filler(OPERATIONS_PER_BATCH),
              () -> {
                var answer = nodes.ask(KvGrpc.getBatchMethod(), batch.build(), random);
                List<Long> versions = answer.getVersionsList();
                return new Outcome.Ok(
                    WorkloadProtos.receipt(answer.getReceipts(0)),
                    List.of(versions.getFirst(), versions.getLast()),
                    List.of());
              });
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Builds a batch of 1,000 deletes whose keys all have this hash tag, and so are in one shard.
  private static BatchRequest.Builder batch(long tag) {
    return BatchRequest.newBuilder()
        .addAllOperations(
            IntStream.range(0, OPERATIONS_PER_BATCH)
                .mapToObj(i ->
                    BatchOperation.newBuilder()
                        .setDelete(
                            BatchOperation.Delete.newBuilder()
                                .setKey(ByteString.copyFromUtf8("{%x}%d".formatted(tag, i))))
                        .build())
                .toList());
  }
}
