package io.ringhold.server.edge.http;

import static java.util.Locale.ROOT;

import io.ringhold.server.failure.Errors;
import java.util.List;
import java.util.regex.Pattern;

/// Checks the `Host` header of HTTP requests against DNS rebinding. Another site can point its own
/// name at 127.0.0.1, and then only that header tells its pages from ours.
///
/// @param listensOn the address that the node listens on
/// @param listed the host names that the administrator has allowed
record HostAllowlist(String listensOn, List<String> listed, boolean isInPod) {
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");
  private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|\\[[\\p{XDigit}:.]+]");

  /// Matches Kubernetes Service names, which a sidecar proxy sends as `Host`. No website has one.
  private static final Pattern SERVICE = Pattern.compile("[^.]+|.+\\.svc(\\.cluster\\.local)?");

  /// Throws if the `Host` header, `host`, has a name that this node must not answer to. `arrivedAt`
  /// is the address of this node that the connection was made to.
  void require(String host, String arrivedAt, boolean isEncrypted) {
    String name = host.replaceFirst(":\\d+$", "").toLowerCase(ROOT);
    if (!isOwn(name) && isGuarded(name, arrivedAt, isEncrypted)) {
      throw Errors.denied(
          "this node does not answer to the name '%s', which could be that of another site; nothing was done. Call it localhost or by its IP address, or add the name to ringhold.http-hosts"
              .formatted(name));
    }
  }

  private boolean isOwn(String name) {
    return LOOPBACK.matcher(name).matches()
        || ADDRESS.matcher(name).matches()
        || listed.stream().anyMatch(name::equalsIgnoreCase);
  }

  private boolean isGuarded(String name, String arrivedAt, boolean isEncrypted) {
    // kubectl port-forward connects to the pod's loopback.
    boolean isForwarded =
        isInPod && LOOPBACK.matcher(arrivedAt).matches() && !SERVICE.matcher(name).matches();
    return LOOPBACK.matcher(listensOn).matches()
        || !listed.isEmpty()
        || (isForwarded && !isEncrypted);
  }
}
