package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.ringhold.bench.etcd.Compare;
import io.ringhold.bench.etcd.KVGrpc;
import io.ringhold.bench.etcd.KeyValue;
import io.ringhold.bench.etcd.PutRequest;
import io.ringhold.bench.etcd.RangeRequest;
import io.ringhold.bench.etcd.RequestOp;
import io.ringhold.bench.etcd.TxnRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends the benchmark's requests to etcd over its public gRPC API. They go to the connected
/// members in turn, as etcd's own clients send them.
final class EtcdStore implements ValueStore {
  private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[1]);
  private static final int DEADLINE_SECONDS = 10;

  private final List<ManagedChannel> channels;
  private final AtomicInteger turn = new AtomicInteger();

  EtcdStore(List<String> endpoints) {
    channels = endpoints.stream().map(GrpcStore::channel).toList();
  }

  private KVGrpc.KVBlockingStub next() {
    int first = Math.floorMod(turn.getAndIncrement(), channels.size());
    var channel = channels.get(first);
    for (int i = 1; i < channels.size() && channel.getState(true) != ConnectivityState.READY; i++) {
      channel = channels.get((first + i) % channels.size());
    }
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    var request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    next().put(request);
  }

  @Override
  public void get(byte[] key) {
    var _ = read(key);
  }

  private KeyValue read(byte[] key) {
    var found = next().range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    if (found.getKvsCount() != 1) {
      throw new IllegalStateException("lost: " + new String(key, UTF_8));
    }
    return found.getKvs(0);
  }

  @Override
  public Accounts.Balance balance(byte[] account) {
    KeyValue found = read(account);
    return Accounts.Balance.of(found.getValue().toByteArray(), found.getModRevision());
  }

  @Override
  public boolean book(List<Accounts.Booking> bookings) {
    var request = TxnRequest.newBuilder();
    for (var one : bookings) {
      request.addCompare(
          Compare.newBuilder()
              .setTarget(Compare.CompareTarget.MOD)
              .setKey(bytes(one.key()))
              .setModRevision(one.ifVersion()));
      var put = PutRequest.newBuilder().setKey(bytes(one.key())).setValue(bytes(one.value()));
      request.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    return next().txn(request.build()).getSucceeded();
  }

  @Override
  public void scan(byte[] from, int entries) {
    int found = range(from, entries).size();
    if (found != entries) {
      throw new IllegalStateException("a scan found %d of %d".formatted(found, entries));
    }
  }

  @Override
  public byte[] value(byte[] key) {
    return read(key).getValue().toByteArray();
  }

  @Override
  public List<byte[]> values(byte[] from, int limit) {
    return range(from, limit).stream().map(entry -> entry.getValue().toByteArray()).toList();
  }

  private List<KeyValue> range(byte[] from, int limit) {
    var request =
        RangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(TO_THE_END).setLimit(limit);
    return next().range(request.build()).getKvsList();
  }

  private static ByteString bytes(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
