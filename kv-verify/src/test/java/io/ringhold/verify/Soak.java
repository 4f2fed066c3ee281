package io.ringhold.verify;

/** Whether this is {@code make soak}, which runs the same scenarios at their full size. */
public final class Soak {
  private Soak() {}

  public static boolean isOn() {
    return Boolean.getBoolean("ringhold.soak");
  }

  /** The first at every commit, the second in a soak. */
  public static <T> T or(T small, T full) {
    return isOn() ? full : small;
  }
}
