package io.ringhold.cli;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.ContentsRequest;
import io.ringhold.api.admin.v1.ContentsResponse;
import io.ringhold.api.admin.v1.MarkDigestRequest;
import io.ringhold.api.admin.v1.MarkDigestResponse;
import io.ringhold.api.admin.v1.ReadDigestRequest;
import io.ringhold.api.admin.v1.ReadDigestResponse;
import io.ringhold.api.admin.v1.ReplicaStatus;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.api.admin.v1.StorageStatus;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.Change;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.DeleteManyRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.DeleteResponse;
import io.ringhold.api.v1.Entry;
import io.ringhold.api.v1.GetManyRequest;
import io.ringhold.api.v1.GetManyResponse;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.PutResponse;
import io.ringhold.api.v1.RangeStep;
import io.ringhold.api.v1.Receipt;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.TxnRequest;
import io.ringhold.api.v1.TxnResponse;
import io.ringhold.api.v1.WatchRequest;
import io.ringhold.api.v1.WatchResponse;
import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A cluster of two nodes on real ports over one map in memory, as far as the commands need one.
final class FakeServer implements AutoCloseable {
  static final int SHARDS = 2;
  private static final int PAGE = 1_000;
  private static final List<String> NODES = List.of("node-0", "node-1");

  final NavigableMap<byte[], Entry> entries = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  /// What a write meets instead of being applied; null lets it pass.
  volatile Function<byte[], @Nullable StatusRuntimeException> obstacle = _ -> null;

  /// What the nodes say when they are asked for a digest.
  volatile Function<String, String> digest = _ -> "same";

  /// The pages of the answer to any statement.
  volatile List<SqlResponse> sqlPages = List.of();

  volatile SqlRequest lastSql = SqlRequest.getDefaultInstance();

  /// Its reads and writes are carried out. Its checks are not.
  volatile BatchRequest lastBatch = BatchRequest.getDefaultInstance();

  volatile TxnRequest lastTxn = TxnRequest.getDefaultInstance();

  /// The nodes ignore a request for a snapshot, as those of older releases do.
  volatile boolean ignoresSnapshots;

  /// A snapshot ends after its first page.
  volatile boolean endsSnapshots;

  /// What a scan meets instead of its page with this number, from 0; null lets it pass.
  volatile BiFunction<ScanRequest, Integer, @Nullable StatusRuntimeException> scanObstacle =
      (_, _) -> null;

  /// What a watch gets, before its history is gone.
  volatile List<Change> changes = List.of();

  /// What the cluster holds; null for nodes that are too old to say.
  volatile @Nullable Amount contents;

  /// What the nodes report of their storage. The others act as nodes of an older version.
  volatile Map<String, StorageStatus> storage = Map.of();

  final FakeMeta meta = new FakeMeta(NODES);

  private final Map<String, Server> servers = new LinkedHashMap<>();
  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final AtomicLong sequence = new AtomicLong();

  FakeServer() throws IOException {
    for (String node : NODES) {
      Server server = serve(new KvService(), new AdminService(node));
      servers.put(node, server);
      addresses.put(node, "127.0.0.1:" + server.getPort());
    }
  }

  private static Server serve(BindableService... services) throws IOException {
    var builder = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create());
    for (BindableService service : services) {
      builder.addService(service);
    }
    return builder.build().start();
  }

  String endpoint() {
    return address("node-0");
  }

  private String address(String node) {
    return Objects.requireNonNull(addresses.get(node));
  }

  private Server server(String node) {
    return Objects.requireNonNull(servers.get(node));
  }

  byte[] value(String key) {
    return Objects.requireNonNull(entries.get(Utf8.bytes(key))).getValue().toByteArray();
  }

  void stop(String node) throws InterruptedException {
    server(node).shutdownNow().awaitTermination();
  }

  @Override
  public void close() {
    servers.values().forEach(Server::shutdownNow);
  }

  static StatusRuntimeException error(Status.Code code, String reason, String message) {
    return error(code, reason, message, Map.of());
  }

  static StatusRuntimeException error(
      Status.Code code, String reason, String message, Map<String, String> metadata) {
    var info =
        ErrorInfo.newBuilder()
            .setDomain("ringhold.io")
            .setReason(reason)
            .putAllMetadata(metadata)
            .build();
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(code.value())
            .setMessage(message)
            .addDetails(Any.pack(info))
            .build());
  }

  private Receipt receipt() {
    return Receipt.newBuilder().setShard(1).setTerm(2).setIndex(sequence.get()).build();
  }

  private long put(ByteString key, ByteString value, long ttlMs) {
    StatusRuntimeException error = obstacle.apply(key.toByteArray());
    if (error != null) {
      throw error;
    }
    long version = sequence.incrementAndGet();
    var entry = Entry.newBuilder().setKey(key).setValue(value).setVersion(version);
    entry.setExpiresAtMs(ttlMs == 0 ? 0 : System.currentTimeMillis() + ttlMs);
    entries.put(key.toByteArray(), entry.build());
    return version;
  }

  private static <R> void answer(StreamObserver<R> observer, R answer) {
    observer.onNext(answer);
    observer.onCompleted();
  }

  private final class KvService extends KvGrpc.KvImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      try {
        long version =
            FakeServer.this.put(request.getKey(), request.getValue(), request.getTtlMs());
        answer(
            observer, PutResponse.newBuilder().setVersion(version).setReceipt(receipt()).build());
      } catch (StatusRuntimeException e) {
        observer.onError(e);
      }
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> observer) {
      answer(observer, found(request.getKey()));
    }

    private GetResponse found(ByteString key) {
      var answer = GetResponse.newBuilder().setReceipt(receipt());
      Entry entry = entries.get(key.toByteArray());
      return entry == null ? answer.build() : answer.setEntry(entry).build();
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
      boolean existed = entries.remove(request.getKey().toByteArray()) != null;
      answer(
          observer,
          DeleteResponse.newBuilder()
              .setExisted(existed)
              .setVersion(sequence.incrementAndGet())
              .setReceipt(receipt())
              .build());
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
      lastBatch = request;
      try {
        request.getOperationsList().stream()
            .map(o -> obstacle.apply(o.getPut().getKey().toByteArray()))
            .filter(Objects::nonNull)
            .findFirst()
            .ifPresent(e -> {
              throw e;
            });
        var answer = BatchResponse.newBuilder().addReceipts(receipt());
        request.getOperationsList().forEach(operation -> answer.addVersions(apply(operation)));
        answer(observer, answer.build());
      } catch (StatusRuntimeException e) {
        observer.onError(e);
      }
    }

    private long apply(BatchOperation operation) {
      if (operation.hasPut()) {
        return FakeServer.this.put(
            operation.getPut().getKey(),
            operation.getPut().getValue(),
            operation.getPut().getTtlMs());
      }
      entries.remove(operation.getDelete().getKey().toByteArray());
      return sequence.incrementAndGet();
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
      lastTxn = request;
      var answer = TxnResponse.newBuilder().setTransaction("t1");
      request.getReadsList().forEach(read -> answer.addReads(found(read.getKey())));
      try {
        for (var write : request.getWritesList()) {
          answer
              .addExisted(write.getDelete() && entries.remove(write.getKey().toByteArray()) != null)
              .addVersions(
                  write.getDelete()
                      ? sequence.incrementAndGet()
                      : FakeServer.this.put(write.getKey(), write.getPut(), write.getTtlMs()));
        }
        answer(observer, answer.addReceipts(receipt()).build());
      } catch (StatusRuntimeException e) {
        observer.onError(e);
      }
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
      if (request.getPosition().isEmpty()) {
        observer.onNext(WatchResponse.newBuilder().setPosition("1").build());
        observer.onNext(WatchResponse.newBuilder().setPosition("2").addAllChanges(changes).build());
      }
      observer.onError(error(Status.Code.OUT_OF_RANGE, "HISTORY_GONE", "the history is gone"));
    }

    private String snapshot(boolean isAskedFor) {
      return isAskedFor && !ignoresSnapshots ? "s1" : "";
    }

    @Override
    public void getMany(GetManyRequest request, StreamObserver<GetManyResponse> observer) {
      var answers = request.getKeysList().stream().map(this::found).toList();
      answer(observer, GetManyResponse.newBuilder().addAllAnswers(answers).build());
    }

    @Override
    public void deleteMany(DeleteManyRequest request, StreamObserver<BatchResponse> observer) {
      var answer = BatchResponse.newBuilder().addReceipts(receipt());
      for (ByteString key : request.getKeysList()) {
        if (obstacle.apply(key.toByteArray()) instanceof StatusRuntimeException error) {
          observer.onError(error);
          return;
        }
        answer
            .addExisted(entries.remove(key.toByteArray()) != null)
            .addVersions(sequence.incrementAndGet());
      }
      answer(observer, answer.build());
    }

    @Override
    public void count(CountRequest request, StreamObserver<RangeStep> observer) {
      answer(
          observer,
          RangeStep.newBuilder()
              .setKeys(range(request.getStart(), request.getEnd()).size())
              .setSnapshot(snapshot(request.hasSnapshot()))
              .build());
    }

    private NavigableMap<byte[], Entry> range(ByteString start, ByteString end) {
      NavigableMap<byte[], Entry> tail = entries.tailMap(start.toByteArray(), true);
      return end.isEmpty() ? tail : tail.headMap(end.toByteArray(), false);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanPage> observer) {
      NavigableMap<byte[], Entry> range = range(request.getStart(), request.getEnd());
      long limit = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
      var values = (request.getReverse() ? range.descendingMap() : range).values();
      List<Entry> all = values.stream().limit(limit).toList();
      for (int from = 0; from < all.size(); from += PAGE) {
        int end = Math.min(all.size(), from + PAGE);
        if (scanObstacle.apply(request, from / PAGE) instanceof StatusRuntimeException error) {
          observer.onError(error);
          return;
        }
        if (endsSnapshots && request.hasSnapshot() && from > 0) {
          observer.onError(
              error(Status.Code.OUT_OF_RANGE, "SNAPSHOT_ENDED", "the snapshot has ended"));
          return;
        }
        var page = ScanPage.newBuilder().addAllEntries(all.subList(from, end));
        page.setSnapshot(snapshot(request.hasSnapshot()));
        if (end < all.size()) {
          page.setResume(all.get(request.getReverse() ? end - 1 : end).getKey());
        }
        observer.onNext(page.build());
      }
      observer.onCompleted();
    }

    @Override
    public void sql(SqlRequest request, StreamObserver<SqlResponse> observer) {
      lastSql = request;
      int page = request.getCursor().length();
      String cursor = page + 1 < sqlPages.size() ? request.getCursor() + "+" : "";
      var answer = sqlPages.get(page).toBuilder().setCursor(cursor);
      answer(observer, answer.setSnapshot(request.getSnapshot() && !ignoresSnapshots).build());
    }

    @Override
    public void clusterMap(ClusterMapRequest request, StreamObserver<ClusterMapResponse> observer) {
      var map = ClusterMapResponse.newBuilder().setCluster("fake").setClusterId("id").setEpoch(1);
      NODES.forEach(node -> map.addNodesBuilder().setName(node).setAddress(address(node)));
      for (int shard = 0; shard < SHARDS; shard++) {
        map.addShardsBuilder().setShard(shard).addAllReplicas(NODES).setLeader("node-0").setTerm(2);
      }
      answer(observer, map.build());
    }
  }

  private final class AdminService extends FakeVerbs {
    private final String node;

    AdminService(String node) {
      super(meta);
      this.node = node;
    }

    @Override
    public void contents(ContentsRequest request, StreamObserver<ContentsResponse> observer) {
      if (contents instanceof Amount total) {
        observer.onNext(ContentsResponse.newBuilder().setTotal(total).build());
        observer.onCompleted();
      } else {
        super.contents(request, observer);
      }
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      var status =
          StatusResponse.newBuilder()
              .setCluster("fake")
              .setNode(node)
              .setReady(true)
              .setVersion("1");
      if (storage.get(node) instanceof StorageStatus known) {
        status.setStorage(known);
      }
      for (int shard = 0; shard < SHARDS; shard++) {
        status
            .addReplicasBuilder()
            .setShard(shard)
            .setTerm(2)
            .setRole(
                node.equals("node-0") ? ReplicaStatus.Role.LEADER : ReplicaStatus.Role.FOLLOWER)
            .setCommittedIndex(40)
            .setAppliedIndex(node.equals("node-0") ? 40 : 37);
      }
      answer(observer, status.build());
    }

    @Override
    public void markDigest(MarkDigestRequest request, StreamObserver<MarkDigestResponse> observer) {
      answer(observer, MarkDigestResponse.newBuilder().setIndex(41).build());
    }

    @Override
    public void readDigest(ReadDigestRequest request, StreamObserver<ReadDigestResponse> observer) {
      ByteString hash =
          ByteString.copyFromUtf8((digest.apply(node) + "-".repeat(32)).substring(0, 32));
      answer(observer, ReadDigestResponse.newBuilder().setSha256(hash).setEntries(7).build());
    }
  }
}
