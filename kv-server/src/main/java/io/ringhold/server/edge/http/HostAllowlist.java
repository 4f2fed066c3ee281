package io.ringhold.server.edge.http;

import static java.util.Locale.ROOT;

import io.ringhold.server.failure.Errors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Pattern;

/// Checks the `Host` header of HTTP requests against DNS rebinding. Another site can point its own
/// name at 127.0.0.1, and then only that header tells its pages from ours.
final class HostAllowlist {
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");
  private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|\\[[\\p{XDigit}:.]+]");

  /// Matches Kubernetes Service names, which a sidecar proxy sends as `Host`. No website has one.
  private static final Pattern SERVICE = Pattern.compile("[^.]+|.+\\.svc(\\.cluster\\.local)?");

  private final String listensOn;
  private final boolean listensOnLoopback;
  private final List<String> listed;
  private final boolean isInPod;

  /// @param listensOn the address or name that the node listens on
  /// @param listed the host names that the administrator has allowed
  HostAllowlist(String listensOn, List<String> listed, boolean isInPod) {
    this.listensOn = listensOn;
    // Loopback has more names and spellings than a pattern could list.
    InetAddress address = new InetSocketAddress(listensOn, 0).getAddress();
    this.listensOnLoopback = address == null || address.isLoopbackAddress();
    this.listed = listed;
    this.isInPod = isInPod;
  }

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
        || name.equalsIgnoreCase(listensOn)
        || listed.stream().anyMatch(name::equalsIgnoreCase);
  }

  private boolean isGuarded(String name, String arrivedAt, boolean isEncrypted) {
    // kubectl port-forward connects to the pod's loopback.
    boolean isForwarded =
        isInPod && LOOPBACK.matcher(arrivedAt).matches() && !SERVICE.matcher(name).matches();
    return listensOnLoopback || !listed.isEmpty() || (isForwarded && !isEncrypted);
  }
}
