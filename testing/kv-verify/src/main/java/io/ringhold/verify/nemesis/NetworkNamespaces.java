package io.ringhold.verify.nemesis;

import io.ringhold.verify.NodeEnvironment;
import io.ringhold.verify.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Gives each node its own network namespace, in which packets can be dropped or throttled. All are
/// on one bridge, on which this process has an address too.
///
/// Everything is named after this process, which removes it when it closes. What a process that
/// exists no more has left behind is removed by the next one that makes namespaces. Linux only, and
/// only for root.
public final class NetworkNamespaces implements NodeEnvironment, AutoCloseable {
  private static final String NAMESPACE = "ringhold-verify-";
  private static final Pattern OF_PROCESS = Pattern.compile(NAMESPACE + "(\\d+)-\\d+");
  private static final Pattern LINK_OF_PROCESS =
      Pattern.compile("(?:rhv(\\d+)|rv(\\d+)\\.\\d+)(?=[:@])");
  private static final List<Integer> PORTS = List.of(7400, 7500, 7600, 7700);
  private static final int FIRST_ADDRESS = 10;

  private final long pid = ProcessHandle.current().pid();
  private final String bridge = "rhv" + pid;
  private final String subnet = "10.%d.%d.".formatted(128 + pid / 250 % 100, pid % 250);
  private final List<Place> places = new CopyOnWriteArrayList<>();
  private final Thread remover = new Thread(this::remove, "remove-namespaces");

  private NetworkNamespaces() {}

  /// Whether this process may make namespaces. It tries, since root in a container often may not.
  public static boolean arePossible() {
    try {
      String tools = "ip link add probe type bridge && iptables -w -L && tc qdisc show";
      Shell.run("unshare", "--net", "--mount", "sh", "-c", tools);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  static String howToGetThem() {
    return "network faults need root, ip, tc and iptables";
  }

  public static NetworkNamespaces create() throws IOException {
    removeLeftBehind();
    var namespaces = new NetworkNamespaces();
    Runtime.getRuntime().addShutdownHook(namespaces.remover);
    Shell.run("ip", "link", "add", namespaces.bridge, "type", "bridge");
    Shell.run("ip", "addr", "add", namespaces.subnet + "1/24", "dev", namespaces.bridge);
    Shell.run("ip", "link", "set", namespaces.bridge, "up");
    return namespaces;
  }

  @Override
  public Place next() throws IOException {
    int node = places.size();
    String veth = veth(node);
    String address = subnet + (FIRST_ADDRESS + node);
    Shell.run("ip", "netns", "add", name(node));
    places.add(new Place(address, PORTS, launcher(node)));
    Shell.run("ip", "link", "add", veth, "type", "veth", "peer", "eth0", "netns", name(node));
    Shell.run("ip", "link", "set", veth, "master", bridge, "up");
    in(node, "ip link set lo up");
    in(node, "ip addr add " + address + "/24 dev eth0");
    in(node, "ip link set eth0 up");
    return places.getLast();
  }

  private String veth(int node) {
    return "rv%d.%d".formatted(pid, node);
  }

  private String name(int node) {
    return NAMESPACE + pid + "-" + node;
  }

  /// Returns the command prefix that starts a node in its namespace and its own session. Linux
  /// shares CPU time by session, so the other nodes' many threads do not starve a starting node.
  private List<String> launcher(int node) {
    return List.of("ip", "netns", "exec", name(node), "setsid");
  }

  private String in(int node, String command) throws IOException {
    return Shell.run(("ip netns exec " + name(node) + " " + command).split(" ", -1));
  }

  /// Makes `node` drop the packets that it receives from `from`. The other direction still works.
  void dropIncoming(ServerProcess node, ServerProcess from) throws IOException {
    dropIncoming(node, from.host());
  }

  void dropFromClients(ServerProcess node) throws IOException {
    dropIncoming(node, subnet + "1");
  }

  private void dropIncoming(ServerProcess node, String address) throws IOException {
    in(homeOf(node), "iptables -w -A INPUT -s " + address + " -j DROP");
  }

  /// Cuts the link between two nodes in both directions. Only [#unite] restores it, not [#heal].
  void part(ServerProcess node, ServerProcess other) throws IOException {
    dropOutgoing(node, other.host());
    dropOutgoing(other, node.host());
  }

  private void dropOutgoing(ServerProcess node, String address) throws IOException {
    in(homeOf(node), "iptables -w -A OUTPUT -d " + address + " -j DROP");
  }

  /// Restores the links between nodes that [#part] has cut in both directions.
  void unite() throws IOException {
    for (int node = 0; node < places.size(); node++) {
      in(node, "iptables -w -F OUTPUT");
    }
  }

  /// Makes a node drop each incoming packet with the probability `share`, from 0 to 1.
  void lose(ServerProcess node, double share) throws IOException {
    String match = String.format(Locale.ROOT, "statistic --mode random --probability %.2f", share);
    in(homeOf(node), "iptables -w -A INPUT -i eth0 -m " + match + " -j DROP");
  }

  /// Limits the rate at which a node sends.
  void slow(ServerProcess node, int kilobitsPerSecond) throws IOException {
    String limit = "rate " + kilobitsPerSecond + "kbit burst 16kb latency 400ms";
    in(homeOf(node), "tc qdisc replace dev eth0 root tbf " + limit);
  }

  /// Limits the rate at which a node receives, until [#unthrottleIncoming].
  void slowIncoming(ServerProcess node, int kilobitsPerSecond) throws IOException {
    String limit = "tbf rate " + kilobitsPerSecond + "kbit burst 256kb latency 50ms";
    queueIncoming(node, limit);
  }

  void unthrottleIncoming(ServerProcess node) throws IOException {
    queueIncoming(node, "pfifo");
  }

  private void queueIncoming(ServerProcess node, String discipline) throws IOException {
    Shell.run(
        ("tc qdisc replace dev " + veth(homeOf(node)) + " root " + discipline).split(" ", -1));
  }

  private int homeOf(ServerProcess node) {
    return places.stream().map(Place::host).toList().indexOf(node.host());
  }

  /// Removes all packet drops and rate limits, except those of [#part] and [#slowIncoming].
  void heal() throws IOException {
    for (int node = 0; node < places.size(); node++) {
      in(node, "iptables -w -F INPUT");
      if (in(node, "tc qdisc show dev eth0").contains("tbf")) {
        in(node, "tc qdisc del dev eth0 root");
      }
    }
  }

  private static void removeLeftBehind() throws IOException {
    Matcher namespaces = OF_PROCESS.matcher(Shell.run("ip", "netns", "list"));
    while (namespaces.find()) {
      if (isGone(namespaces.group(1))) {
        removeNamespace(namespaces.group());
      }
    }
    Matcher links = LINK_OF_PROCESS.matcher(Shell.run("ip", "-o", "link", "show"));
    while (links.find()) {
      if (isGone(links.group(1) == null ? links.group(2) : links.group(1))) {
        Shell.run("ip", "link", "del", links.group());
      }
    }
  }

  private static boolean isGone(String pid) {
    return ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }

  private static void removeNamespace(String name) throws IOException {
    Shell.run("ip", "netns", "pids", name)
        .lines()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream())
        .forEach(ProcessHandle::destroyForcibly);
    Shell.run("ip", "netns", "del", name);
  }

  private void remove() {
    try {
      for (int node = 0; node < places.size(); node++) {
        // A namespace lives on for as long as a dying process is in it, but without a cable.
        Shell.run("ip", "link", "del", veth(node));
        removeNamespace(name(node));
      }
      Shell.run("ip", "link", "del", bridge);
    } catch (IOException e) {
      System.err.println("left behind: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(remover);
    remove();
  }
}
