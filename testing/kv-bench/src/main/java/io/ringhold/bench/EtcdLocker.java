package io.ringhold.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.ringhold.bench.etcd.LeaseGrantRequest;
import io.ringhold.bench.etcd.LeaseGrpc;
import io.ringhold.bench.etcd.LockGrpc;
import io.ringhold.bench.etcd.LockRequest;
import io.ringhold.bench.etcd.UnlockRequest;

/// etcd's lock service. One lease serves all turns of a client, as a session of etcd's clients
/// does.
final class EtcdLocker implements Locker {
  private final ManagedChannel channel;
  private final LockGrpc.LockBlockingStub locks;
  private final LockRequest request;

  EtcdLocker(String endpoint) {
    channel = GrpcStore.channel(endpoint);
    var expiry = Deadline.after(TTL.toSeconds(), SECONDS);
    var grant = LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
    long lease = LeaseGrpc.newBlockingStub(channel).withDeadline(expiry).leaseGrant(grant).getID();
    locks = LockGrpc.newBlockingStub(channel).withDeadline(expiry);
    request =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8(LOCK)).setLease(lease).build();
  }

  @Override
  public void holding(Runnable action) {
    ByteString key = locks.lock(request).getKey();
    try {
      action.run();
    } finally {
      locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
