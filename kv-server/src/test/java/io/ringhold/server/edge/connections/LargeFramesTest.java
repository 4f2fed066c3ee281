package io.ringhold.server.edge.connections;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.DigestBackupResponse;
import io.ringhold.api.admin.v1.UploadShardRequest;
import io.ringhold.api.admin.v1.UploadShardResponse;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A relay between client and server notes the largest frame that the client sends.
class LargeFramesTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int USUAL_FRAME_BYTES = 16 << 10;
  private static final int PREFACE_BYTES = 24;
  private static final int FRAME_HEADER_BYTES = 9;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger largestFrame = new AtomicInteger();
  private final List<ByteString> pieces = new CopyOnWriteArrayList<>();
  private Server server;
  private ServerSocket relay;
  private ManagedChannel channel;

  private final class Node extends AdminGrpc.AdminImplBase {
    @Override
    public void uploadShard(
        UploadShardRequest request, StreamObserver<UploadShardResponse> caller) {
      pieces.add(ByteString.copyFrom(request.getPieceList()));
      caller.onNext(UploadShardResponse.getDefaultInstance());
      caller.onCompleted();
    }

    @Override
    public void digestBackup(
        DigestBackupRequest request, StreamObserver<DigestBackupResponse> caller) {
      caller.onNext(DigestBackupResponse.getDefaultInstance());
      caller.onCompleted();
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
            .protocolNegotiator(
                new LargeFrames.Negotiator(InternalProtocolNegotiators.serverPlaintext()))
            .addService(
                ServerInterceptors.intercept(
                    new Node(), LargeFrames.after(AdminGrpc.getUploadShardMethod())))
            .build()
            .start();
    relay = new ServerSocket(0, 1, LOOPBACK);
    var _ = threads.submit(this::relay);
    channel = NettyChannelBuilder.forAddress(relay.getLocalSocketAddress()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws IOException {
    channel.shutdownNow();
    server.shutdownNow();
    relay.close();
    threads.shutdownNow();
  }

  @Test
  void afterItsFirstUploadAConnectionSendsLargeFrames() {
    var bytes = new byte[2 * LargeFrames.FRAME_BYTES];
    new Random(1).nextBytes(bytes);
    var request = UploadShardRequest.newBuilder().addPiece(ByteString.copyFrom(bytes)).build();

    var _ = AdminGrpc.newBlockingStub(channel).uploadShard(UploadShardRequest.getDefaultInstance());
    var _ = AdminGrpc.newBlockingStub(channel).uploadShard(request);

    assertThat(largestFrame).hasValueGreaterThan(USUAL_FRAME_BYTES);
    assertThat(pieces).containsExactly(ByteString.EMPTY, request.getPiece(0));
  }

  @Test
  void otherCallsKeepTheUsualFrames() {
    var request = DigestBackupRequest.newBuilder().setCheckpoint("x".repeat(1 << 20)).build();

    var _ = AdminGrpc.newBlockingStub(channel).digestBackup(request);
    var _ = AdminGrpc.newBlockingStub(channel).digestBackup(request);

    assertThat(largestFrame).hasValue(USUAL_FRAME_BYTES);
  }

  @Test
  @SuppressWarnings("deprecation") // see Reads
  void readsGrowOnlyOnceTheyMayBeLarge() {
    var mayBeLarge = new AtomicBoolean();
    var reads = new ReadBufferAllocator(mayBeLarge::get).newHandle();
    IntSupplier fullRead =
        () -> {
          ByteBuf buffer = reads.allocate(new UnpooledByteBufAllocator(false));
          int bytes = buffer.capacity();
          buffer.release();
          reads.attemptedBytesRead(bytes);
          reads.lastBytesRead(bytes);
          return bytes;
        };

    assertThat(IntStream.generate(fullRead).limit(5).max()).hasValue(64 << 10);
    mayBeLarge.set(true);
    assertThat(IntStream.generate(fullRead).limit(5).max()).hasValue(LargeFrames.FRAME_BYTES);
  }

  private Void relay() throws IOException {
    try (Socket client = relay.accept();
        var node = new Socket(LOOPBACK, server.getPort())) {
      var _ = threads.submit(() -> node.getInputStream().transferTo(client.getOutputStream()));
      var in = new DataInputStream(client.getInputStream());
      node.getOutputStream().write(in.readNBytes(PREFACE_BYTES));
      var header = new byte[FRAME_HEADER_BYTES];
      while (true) {
        in.readFully(header);
        int length = ByteBuffer.wrap(header).getInt() >>> Byte.SIZE;
        largestFrame.accumulateAndGet(length, Math::max);
        node.getOutputStream().write(header);
        node.getOutputStream().write(in.readNBytes(length));
      }
    }
  }
}
