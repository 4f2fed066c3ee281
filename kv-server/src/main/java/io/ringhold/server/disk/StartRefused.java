package io.ringhold.server.disk;

/// Thrown when the node must not start with this configuration or data directory. The message is
/// one line for the administrator: what is wrong, and what to do.
public final class StartRefused extends Exception {
  private static final long serialVersionUID = 1L;

  private final String why;

  public StartRefused(String why) {
    super(why);
    this.why = why;
  }

  public String why() {
    return why;
  }
}
