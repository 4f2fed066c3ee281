package io.ringhold.server.membership;

import io.ringhold.server.disk.StartRefused;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One initial cluster member from `ringhold.members`: `name=grpcHost:port/raftHost:port`.
public record ConfiguredMember(String name, String grpcAddress, String raftAddress) {
  private static final Pattern FORM =
      Pattern.compile("([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)=([^\\s/=,]+:\\d+)/([^\\s/=,]+:\\d+)");

  /// Returns the hosts of the two addresses, without their ports.
  public List<String> hosts() {
    return Stream.of(grpcAddress, raftAddress)
        .map(address -> address.substring(0, address.lastIndexOf(':')))
        .toList();
  }

  /// Formats the members as the value of `ringhold.members`.
  public static String text(List<ConfiguredMember> members) {
    return members.stream()
        .map(member ->
            "%s=%s/%s".formatted(member.name(), member.grpcAddress(), member.raftAddress()))
        .collect(Collectors.joining(","));
  }

  /// Parses the items of `ringhold.members`. Refuses bad syntax and repeated names or addresses.
  public static List<ConfiguredMember> parse(List<String> list) throws StartRefused {
    List<ConfiguredMember> members = new ArrayList<>();
    Set<String> addresses = new HashSet<>();
    for (String item : list) {
      Matcher matcher = FORM.matcher(item.strip());
      if (!matcher.matches()) {
        throw new StartRefused(
            "ringhold.members: '%s' is not of the form name=grpcHost:port/raftHost:port"
                .formatted(item));
      }
      ConfiguredMember member =
          new ConfiguredMember(matcher.group(1), matcher.group(3), matcher.group(4));
      if (members.stream().anyMatch(other -> other.name().equals(member.name()))) {
        throw new StartRefused("ringhold.members names %s twice".formatted(member.name()));
      }
      for (String address : List.of(member.grpcAddress(), member.raftAddress())) {
        if (!addresses.add(address)) {
          throw new StartRefused(
              "ringhold.members has the address %s twice; each port of each node has its own"
                  .formatted(address));
        }
      }
      members.add(member);
    }
    return members;
  }
}
