package io.ringhold.verify.nemesis;

import io.ringhold.verify.Network;
import java.io.IOException;
import java.util.ArrayList;

/// Starts each node in a session of its own, to which Linux gives a fair share of the processors: a
/// node that starts does not have to wait for all threads of the clients and of those that serve.
public final class OwnSessions {
  private OwnSessions() {}

  /// On a system without `setsid` it is the same network.
  public static Network over(Network network) {
    try {
      Shell.run("setsid", "true");
    } catch (IOException _) {
      return network;
    }
    return () -> {
      Network.Place place = network.next();
      var launcher = new ArrayList<>(place.launcher());
      launcher.add("setsid");
      return new Network.Place(place.host(), place.ports(), launcher);
    };
  }
}
