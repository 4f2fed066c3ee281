package io.ringhold.client;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The node addresses parsed from a user's list of `host:port` pairs or URLs.
///
/// @param addresses each is `host:port`
/// @param needTls whether the URL scheme of any address requires TLS
record Endpoints(List<String> addresses, boolean needTls) {
  private static final Pattern ADDRESS =
      Pattern.compile("(\\[[0-9a-fA-F:]+]|[^:/\\s]+):(\\d{1,5})");
  private static final Pattern URL = Pattern.compile("(?i)(?:http|grpc)(s?)://([^/]*)/?");

  static Endpoints of(String list) {
    List<String> addresses = new ArrayList<>();
    boolean needTls = false;
    for (String typed : list.strip().replaceFirst(",$", "").split("[,\\s]+", -1)) {
      Matcher url = URL.matcher(typed);
      String address = url.matches() ? url.group(2) : typed;
      if (address.contains("@")) {
        // Not repeated in the message, since it may hold a password.
        throw new IllegalArgumentException(
            "an address cannot name a user; give the user and the password separately");
      }
      if (!isAddress(address)) {
        throw new IllegalArgumentException(
            "'"
                + typed
                + "' is not an address such as 127.0.0.1:7400; give a host and its gRPC port");
      }
      needTls |= url.matches() && !url.group(1).isEmpty();
      addresses.add(address);
    }
    return new Endpoints(addresses, needTls);
  }

  static boolean isAddress(String text) {
    Matcher address = ADDRESS.matcher(text);
    return address.matches() && Integer.parseInt(address.group(2)) <= 65_535;
  }
}
