package io.ringhold.server.available;

/// The node has no room for one more operation on AVAILABLE keyspaces. Nothing was done.
public final class Overloaded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Overloaded(String node) {
    super(
        "node %s has too many operations on AVAILABLE keyspaces under way; nothing was done. Send fewer at once, or use more nodes"
            .formatted(node),
        null,
        false,
        false);
  }
}
