package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.AccessRequest;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.DigestBackupResponse;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.KeyspaceResponse;
import io.ringhold.api.admin.v1.LimitKeyspaceRequest;
import io.ringhold.api.admin.v1.Member;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ReadBackupFileResponse;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.RestoreValueRequest;
import io.ringhold.api.admin.v1.RestoreValueResponse;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.v1.BatchOperation;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.BatchResponse;
import io.ringhold.api.v1.Change;
import io.ringhold.api.v1.ClusterMapRequest;
import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.Condition;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.api.v1.Siblings;
import io.ringhold.api.v1.UpdateRequest;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.client.KvClientOptions;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node with one shard and a real engine, on a loopback port. Each write, and each read of the
/// history, takes a millisecond of the test's clock. An ordinary write gives a key of an AVAILABLE
/// keyspace at most [#SIBLINGS_MAX] values.
final class FakeCluster implements AutoCloseable {
  static final Duration TTL_MAX = Duration.ofDays(36_500);
  static final int SIBLINGS_MAX = 3;

  /// As an older release, it does not know `RestoreValue`.
  volatile boolean lacksRestoreValue;

  volatile String id = UUID.randomUUID().toString();

  /// As from feature level 10 on. Nothing may be written during such a backup.
  volatile boolean digestsOnRequest;

  /// As after a clock error, the time of the shards stands still until the clock has reached this.
  volatile long timeMinMs;

  /// With more than one, the history is served as after a split. No backup can be made then.
  volatile int shards = 1;

  /// As if too few replicas answered.
  volatile boolean failsScans;

  /// What the log shipper has reported last.
  volatile long archivedAtMs;

  /// For negative controls: batches are applied whatever their conditions.
  volatile boolean ignoresConditions;

  /// For negative controls: the history leaves out the changes after this version.
  volatile long hidesChangesAfter = Long.MAX_VALUE;

  /// Runs before each batch. If it throws [IllegalStateException], the batch is refused.
  volatile Runnable beforeBatch = () -> {};

  private final AtomicLong nowMs;
  private final ScratchEngine disk;
  private final Shard shard;
  private final Server server;
  private final Map<String, Keyspace> keyspaces = new TreeMap<>();
  private final Map<String, Map<String, String>> contents = new HashMap<>();

  /// The values of a key after its first, by keyspace and key.
  private final Map<List<String>, List<String>> siblings = new HashMap<>();

  /// The last change of each key of a STRONG keyspace, by the keyspace's id and the key.
  private final Map<List<?>, Change> lastChanges = new HashMap<>();

  private final List<Change> history = new ArrayList<>();
  private long forgottenVersion;
  private int lastKeyspaceId;

  FakeCluster(Path directory, AtomicLong nowMs) throws IOException {
    this.nowMs = nowMs;
    disk = new ScratchEngine(directory);
    shard = disk.engine.openShard("shard");
    create(named("default"));
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Admin())
            .addService(new Kv())
            .build()
            .start();
  }

  static Keyspace.Builder named(String name) {
    return Keyspace.newBuilder().setName(name).setKeyBytesMax(4_096).setValueBytesMax(1 << 20);
  }

  static Keyspace.Builder available(String name) {
    return named(name).setAvailable(Available.getDefaultInstance());
  }

  KvClientOptions options() {
    return KvClientOptions.to(address());
  }

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  synchronized void create(Keyspace.Builder keyspace) {
    keyspaces.put(keyspace.getName(), keyspace.setId(++lastKeyspaceId).build());
    contents.put(keyspace.getName(), new TreeMap<>());
  }

  synchronized Keyspace keyspace(String name) {
    return requireNonNull(keyspaces.get(name));
  }

  synchronized void change(String name, UnaryOperator<Keyspace.Builder> how) {
    keyspaces.put(name, how.apply(keyspace(name).toBuilder()).build());
  }

  synchronized void drop(String keyspace) {
    keyspaces.remove(keyspace);
  }

  synchronized List<String> keyspaces() {
    return List.copyOf(keyspaces.keySet());
  }

  synchronized Map<String, String> content(String keyspace) {
    return new TreeMap<>(requireNonNull(contents.get(keyspace)));
  }

  /// Returns the put that has made the value of a key in a STRONG keyspace, unless that has
  /// expired.
  synchronized @Nullable Change living(String keyspace, String key) {
    Change last = lastChanges.get(List.of(keyspace(keyspace).getId(), key));
    return last != null && KeyState.expiresAtMs(last) > nowMs.get() ? last : null;
  }

  /// Writes keys of the default keyspace at one time, as a transaction does.
  synchronized void transact(Map<String, String> puts) {
    String transaction = UUID.randomUUID().toString();
    long atMs = tick();
    new TreeMap<>(puts)
        .forEach((key, value) ->
            writeAt(atMs, "default", key, value, Change.newBuilder().setTransaction(transaction)));
  }

  synchronized List<String> values(String keyspace, String key) {
    return Stream.concat(
            Stream.ofNullable(requireNonNull(contents.get(keyspace)).get(key)),
            siblings.getOrDefault(List.of(keyspace, key), List.of()).stream())
        .toList();
  }

  /// Adds a value to those that the key has, as a merge does.
  synchronized void addSibling(String keyspace, String key, String value) {
    if (values(keyspace, key).isEmpty()) {
      write(keyspace, key, value);
    } else {
      siblings.computeIfAbsent(List.of(keyspace, key), _ -> new ArrayList<>()).add(value);
    }
  }

  synchronized long version() {
    return shard.lastSequence();
  }

  synchronized void forgetHistory() {
    forgottenVersion = version();
  }

  /// @param value null deletes the key
  void write(String keyspace, String key, @Nullable String value) {
    write(keyspace, key, value, Change.newBuilder());
  }

  /// @param change may have an expiry time or a lease
  synchronized void write(
      String keyspace, String key, @Nullable String value, Change.Builder change) {
    writeAt(tick(), keyspace, key, value, change);
  }

  private void writeAt(
      long atMs, String keyspace, String key, @Nullable String value, Change.Builder change) {
    change.setWrittenAtMs(atMs);
    requireNonNull(contents.get(keyspace)).compute(key, (_, _) -> value);
    siblings.remove(List.of(keyspace, key));
    Keyspace target = requireNonNull(keyspaces.get(keyspace));
    if (target.hasAvailable()) {
      return;
    }
    Bytes stored =
        Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(target.getId()).array())
            .concat(Bytes.utf8(key));
    var batch = new WriteBatch();
    if (value == null) {
      batch.delete(stored);
    } else {
      change.setValue(ByteString.copyFromUtf8(value));
      long expiresAtMs = change.getExpiresAtMs() == 0 ? Versioned.NEVER : change.getExpiresAtMs();
      batch.put(stored, Bytes.utf8(value), expiresAtMs);
    }
    history.add(
        change.setKey(ByteString.copyFrom(stored.array())).setVersion(shard.write(batch)).build());
    lastChanges.put(List.of(target.getId(), key), history.getLast());
  }

  private synchronized BatchResponse apply(BatchRequest request) throws StatusException {
    String keyspace = request.getKeyspace();
    for (BatchOperation operation : request.getOperationsList()) {
      BatchOperation.Put put = operation.getPut();
      if (put.getValue().size() > keyspace(keyspace).getValueBytesMax()
          || put.getTtlMs() > TTL_MAX.toMillis()) {
        throw Status.INVALID_ARGUMENT.withDescription("above a limit").asException();
      }
      Condition condition =
          operation.hasPut() ? put.getCondition() : operation.getDelete().getCondition();
      if (!ignoresConditions && !holds(condition, living(keyspace, key(operation)))) {
        throw refusal(Status.Code.FAILED_PRECONDITION, "CONDITION_FAILED");
      }
    }
    var response = BatchResponse.newBuilder();
    for (BatchOperation operation : request.getOperationsList()) {
      BatchOperation.Put put = operation.getPut();
      write(
          keyspace,
          key(operation),
          operation.hasPut() ? put.getValue().toStringUtf8() : null,
          Change.newBuilder()
              .setExpiresAtMs(put.getTtlMs() == 0 ? 0 : nowMs.get() + put.getTtlMs()));
      response.addVersions(version());
    }
    return response.build();
  }

  private static String key(BatchOperation operation) {
    return (operation.hasPut() ? operation.getPut().getKey() : operation.getDelete().getKey())
        .toStringUtf8();
  }

  private static boolean holds(Condition condition, @Nullable Change value) {
    return switch (condition.getKindCase()) {
      case IF_ABSENT -> value == null;
      case IF_VERSION -> value != null && value.getVersion() == condition.getIfVersion();
      case KIND_NOT_SET -> true;
    };
  }

  private static StatusException refusal(Status.Code code, String reason) {
    var info = ErrorInfo.newBuilder().setDomain("ringhold.io").setReason(reason);
    return StatusProto.toStatusException(
        com.google.rpc.Status.newBuilder()
            .setCode(code.value())
            .addDetails(Any.pack(info.build()))
            .build());
  }

  private long tick() {
    return Math.max(timeMinMs, nowMs.incrementAndGet());
  }

  private synchronized ClusterResponse describe() {
    var cluster = ClusterResponse.newBuilder().setClusterId(id).addAllKeyspaces(keyspaces.values());
    cluster
        .addMembersBuilder()
        .setNode("a")
        .setGrpcAddress(address())
        .setState(Member.State.ACTIVE);
    cluster.addShardsBuilder().addNodes("a");
    return cluster.build();
  }

  private synchronized @Nullable HistoryPage page(ReadHistoryRequest request) {
    archivedAtMs = request.getArchivedAtMs();
    long after = request.hasAfterVersion() ? request.getAfterVersion() : version();
    if (after < forgottenVersion) {
      return null;
    }
    // One change on each page.
    List<Change> next = history.stream().filter(one -> one.getVersion() > after).limit(2).toList();
    boolean more = next.size() == 2;
    return HistoryPage.newBuilder()
        .setArc(request.getArc())
        .setAfterVersion(after)
        .setVersion(more ? after + 1 : version())
        .addAllChanges(
            next.stream()
                .limit(1)
                .filter(one -> one.getVersion() <= hidesChangesAfter)
                .filter(one ->
                    ChangeLogCoverage.arc(request.getArc())
                        .contains(ChangeLogCoverage.hash(one.getKey().toByteArray())))
                .toList())
        .setCompleteAtMs(more ? next.getLast().getWrittenAtMs() : tick())
        .setMore(more)
        .build();
  }

  private synchronized List<OpenBackupResponse> checkpoint(ShardArc arc) {
    var described =
        ShardCheckpoint.newBuilder()
            .setId(UUID.randomUUID().toString())
            .setArc(arc)
            .setVersion(version())
            .setDigestOnRequest(digestsOnRequest)
            .setDigestVersion(version())
            .setDigestAtMs(Math.max(timeMinMs, nowMs.get()));
    Path directory = disk.directory.resolve(described.getId());
    shard.flush(Bytes.EMPTY);
    shard.checkpoint(directory);
    for (var file : Checkpoint.read(new DiskFileSystem(), directory).files()) {
      described
          .addFilesBuilder()
          .setName(file.name())
          .setTable(Objects.toString(file.table(), ""))
          .setBytes(file.bytes());
    }
    return List.of(
        OpenBackupResponse.newBuilder().setCheckpoint(described).build(),
        OpenBackupResponse.newBuilder().setDigest(digestAfter(0)).build());
  }

  private ByteString digestAfter(long version) {
    var digest = new StateDigest();
    try (Snapshot snapshot = shard.snapshot();
        Cursor cursor =
            snapshot.scan(new KeyRange(Bytes.EMPTY, null), Direction.FORWARD, nowMs.get())) {
      while (cursor.next()) {
        if (cursor.version() > version) {
          digest.add(cursor);
        }
      }
    }
    return ByteString.copyFrom(digest.result().array());
  }

  private static <T> void answer(StreamObserver<T> caller, T answer) {
    caller.onNext(answer);
    caller.onCompleted();
  }

  private final class Admin extends AdminGrpc.AdminImplBase {
    @Override
    public void cluster(ClusterRequest request, StreamObserver<ClusterResponse> caller) {
      answer(caller, describe());
    }

    @Override
    public void access(AccessRequest request, StreamObserver<AccessResponse> caller) {
      answer(caller, AccessResponse.getDefaultInstance());
    }

    @Override
    public void readHistory(ReadHistoryRequest request, StreamObserver<HistoryPage> caller) {
      if (page(request) instanceof HistoryPage page) {
        answer(caller, page);
      } else {
        caller.onError(Status.OUT_OF_RANGE.asException());
      }
    }

    @Override
    public void openBackup(OpenBackupRequest request, StreamObserver<OpenBackupResponse> caller) {
      checkpoint(request.getArc()).forEach(caller::onNext);
      caller.onCompleted();
    }

    @Override
    public void digestBackup(
        DigestBackupRequest request, StreamObserver<DigestBackupResponse> caller) {
      ByteString digest = digestAfter(request.getAfterVersion());
      answer(caller, DigestBackupResponse.newBuilder().setDigest(digest).build());
    }

    @Override
    public void readBackupFile(
        ReadBackupFileRequest request, StreamObserver<ReadBackupFileResponse> caller) {
      try {
        Path file = disk.directory.resolve(request.getCheckpoint(), request.getFile());
        ByteString piece = ByteString.copyFrom(Files.readAllBytes(file));
        answer(caller, ReadBackupFileResponse.newBuilder().setPiece(piece).build());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void createKeyspace(
        CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> caller) {
      create(request.hasAvailable() ? available(request.getName()) : named(request.getName()));
      answer(caller, KeyspaceResponse.getDefaultInstance());
    }

    @Override
    public void restoreValue(
        RestoreValueRequest request, StreamObserver<RestoreValueResponse> caller) {
      if (lacksRestoreValue) {
        super.restoreValue(request, caller);
        return;
      }
      addSibling(
          request.getKeyspace(),
          request.getKey().toStringUtf8(),
          request.getValue().toStringUtf8());
      answer(caller, RestoreValueResponse.getDefaultInstance());
    }

    @Override
    public void dropKeyspace(DropKeyspaceRequest request, StreamObserver<ChangeResponse> caller) {
      drop(request.getName());
      answer(caller, ChangeResponse.getDefaultInstance());
    }

    @Override
    public void limitKeyspace(
        LimitKeyspaceRequest request, StreamObserver<KeyspaceResponse> caller) {
      change(
          request.getName(),
          keyspace ->
              keyspace
                  .setKeyBytesMax(request.getKeyBytesMax())
                  .setValueBytesMax(request.getValueBytesMax()));
      answer(caller, KeyspaceResponse.getDefaultInstance());
    }

    @Override
    public void setKeyspaceQuota(
        SetKeyspaceQuotaRequest request, StreamObserver<KeyspaceResponse> caller) {
      change(request.getName(), keyspace -> keyspace.setQuota(request.getQuota()));
      answer(caller, KeyspaceResponse.getDefaultInstance());
    }
  }

  private final class Kv extends KvGrpc.KvImplBase {
    @Override
    public void clusterMap(ClusterMapRequest request, StreamObserver<ClusterMapResponse> caller) {
      var map = ClusterMapResponse.newBuilder().setCluster("fake").setEpoch(1);
      map.addNodesBuilder().setName("a").setAddress(address());
      for (int i = 0; i < shards; i++) {
        map.addShardsBuilder().addReplicas("a").setLeader("a");
      }
      answer(caller, map.build());
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanPage> caller) {
      if (failsScans) {
        caller.onError(Status.UNAVAILABLE.asException());
        return;
      }
      var page = ScanPage.newBuilder();
      content(request.getKeyspace())
          .forEach((key, value) -> {
            if (key.startsWith(request.getStart().toStringUtf8())) { // only prefixes are scanned
              page.addEntriesBuilder()
                  .setKey(ByteString.copyFromUtf8(key))
                  .setValue(ByteString.copyFromUtf8(value))
                  .addAllSiblings(
                      values(request.getKeyspace(), key).stream()
                          .skip(1)
                          .map(ByteString::copyFromUtf8)
                          .toList());
            }
          });
      answer(caller, page.build());
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> caller) {
      try {
        beforeBatch.run();
        answer(caller, apply(request));
      } catch (StatusException e) {
        caller.onError(e);
      } catch (IllegalStateException e) {
        caller.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
      }
    }

    @Override
    public void getSiblings(GetSiblingsRequest request, StreamObserver<Siblings> caller) {
      answer(caller, Siblings.newBuilder().setContext("all values").build());
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<Siblings> caller) {
      String keyspace = request.getKeyspace();
      String key = request.getKey().toStringUtf8();
      if (!request.hasPut() || !request.getContext().isEmpty()) {
        write(keyspace, key, request.hasPut() ? request.getPut().toStringUtf8() : null);
      } else if (values(keyspace, key).size() < SIBLINGS_MAX) {
        addSibling(keyspace, key, request.getPut().toStringUtf8());
      } else {
        caller.onError(refusal(Status.Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED"));
        return;
      }
      answer(caller, Siblings.getDefaultInstance());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    disk.close();
  }
}
