package io.ringhold.client;

import com.google.protobuf.ByteString;
import io.ringhold.api.v1.CountRequest;
import io.ringhold.api.v1.KvGrpc;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A handle to the server-side snapshot of a scan or count. The nodes keep it for minutes unless it
/// is read to its end, so this releases it for a reader that stops early.
final class HeldSnapshot implements AutoCloseable {
  static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);

  private final ClusterBinding binding;
  private volatile String text = Scan.NEW_SNAPSHOT;
  private volatile HeldResources.@Nullable Resource resource;

  HeldSnapshot(ClusterBinding binding) {
    this.binding = binding;
  }

  String text() {
    return text;
  }

  /// Records the snapshot id that came with a page. [#close] releases that snapshot, unless the
  /// last page has come, with which the nodes free it themselves.
  ///
  /// @param start a key that the user may read, which the release request needs
  void received(String snapshot, String keyspace, ByteString start, boolean isLastPage) {
    text = snapshot;
    var held = resource;
    if (held == null && !isLastPage) {
      resource = binding.shared().resources().add(() -> end(keyspace, start));
    } else if (held != null && isLastPage) {
      held.forget();
    }
  }

  /// Releases the snapshot by counting one key in it, as nodes free a snapshot when a count ends.
  private void end(String keyspace, ByteString key) {
    var count =
        CountRequest.newBuilder()
            .setKeyspace(keyspace)
            .setSnapshot(text)
            .setStart(key)
            .setEnd(key.concat(ByteString.copyFrom(new byte[1])));
    new AnyNodeCaller(binding, RELEASE_TIMEOUT, RELEASE_TIMEOUT)
        .read(KvGrpc.getCountMethod(), count.build());
  }

  @Override
  public void close() {
    var held = resource;
    if (held != null) {
      held.release();
    }
  }
}
