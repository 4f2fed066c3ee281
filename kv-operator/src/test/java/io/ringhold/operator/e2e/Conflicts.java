package io.ringhold.operator.e2e;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.function.Supplier;

/// The operator may write the status of a resource between a test's read of it and its write.
final class Conflicts {
  private static final int TRIES_MAX = 10;

  private Conflicts() {}

  /// @param readAndWrite must read the resource anew each time
  static <T> T retry(Supplier<T> readAndWrite) {
    for (int tries = 1; ; tries++) {
      try {
        return readAndWrite.get();
      } catch (KubernetesClientException e) {
        if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || tries == TRIES_MAX) {
          throw e;
        }
      }
    }
  }
}
