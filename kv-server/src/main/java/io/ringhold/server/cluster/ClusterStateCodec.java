package io.ringhold.server.cluster;

import io.ringhold.available.Actor;
import io.ringhold.available.ConflictPolicy;
import io.ringhold.available.Quorums;
import io.ringhold.available.ReplicaSet;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Sharding;
import io.ringhold.server.access.AccessPolicy;
import io.ringhold.server.access.Grant;
import io.ringhold.server.access.Permission;
import io.ringhold.server.access.Quota;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes the cluster document as lines of tab-separated fields, and decodes it. Disks are written
/// as indexes into the members, which keeps ten thousand shards below the value size limit.
public final class ClusterStateCodec {
  private static final String HEADER = "ringhold cluster 1";
  private static final String NOBODY = "-";

  private ClusterStateCodec() {}

  public static String encode(ClusterState state) {
    List<String> stores = state.members().stream().map(Member::storeId).toList();
    List<String> lines = new ArrayList<>();
    lines.add(HEADER);
    lines.add(
        line(
            "cluster",
            state.cluster(),
            state.clusterId(),
            state.epoch(),
            state.featureLevel(),
            state.replication(),
            state.nextId()));
    // Older builds skip these lines, so they need no feature level, which a recovery cannot raise.
    state.recoveredFrom().forEach(id -> lines.add(line("recovered-from", id)));
    for (Member member : state.members()) {
      lines.add(
          line(
              "member",
              member.name(),
              member.storeId(),
              member.grpcAddress(),
              member.raftAddress(),
              member.zone(),
              member.version(),
              member.featureLevel(),
              member.state()));
    }
    lines.add(line("meta", places(state.metaVoters(), stores)));
    boolean split = state.sharding().wasSplit();
    for (int shard = 0; shard < state.shards(); shard++) {
      String held = places(state.storesOf(shard), stores);
      String start = Long.toUnsignedString(state.sharding().arcOf(shard).start(), 16);
      lines.add(split ? line("shard", held, start) : line("shard", held));
    }
    if (state.split() instanceof Split(var shard, var border, var spreads)) {
      lines.add(line("split", shard, Long.toUnsignedString(border, 16), spreads));
    }
    for (Keyspace keyspace : state.keyspaces()) {
      lines.add(
          line(
                  "keyspace",
                  keyspace.name(),
                  keyspace.id(),
                  keyspace.keyBytesMax(),
                  keyspace.valueBytesMax(),
                  keyspace.dropped())
              + (keyspace.hasQuota()
                  ? line("", keyspace.quota().bytes(), keyspace.quota().keys(), keyspace.full())
                  : ""));
      if (keyspace.available()
          instanceof AvailableLayout(var policy, var quorums, var secret, var sets)) {
        lines.add(
            line(
                "available", keyspace.id(), policy, quorums.n(), quorums.r(), quorums.w(), secret));
        sets.forEach(set ->
            lines.add(
                line(
                    "replicas",
                    keyspace.id(),
                    set.epoch(),
                    actors(set.from(), stores),
                    actors(set.to(), stores))));
      }
    }
    lines.addAll(access(state.access()));
    MoveQueue moves = state.moves();
    lines.add(
        moves.isAutomatic()
            ? line(
                "moves", moves.paused(), MoveLimits.PER_NODE, moves.bytesPerSecond(), "automatic")
            : line("moves", moves.paused(), moves.atOnce(), moves.bytesPerSecond()));
    moves.open().forEach(move -> lines.add(line(move, stores)));
    moves.ended().forEach(move -> lines.add(line(move, stores)));
    return String.join("\n", lines) + "\n";
  }

  private static String actors(List<Actor> actors, List<String> stores) {
    return actors.stream()
        .map(actor -> stores.indexOf(actor.store()) + "@" + actor.incarnation())
        .collect(Collectors.joining(","));
  }

  /// Encodes users and roles in sorted order, so that equal documents have equal text.
  private static List<String> access(AccessPolicy access) {
    List<String> lines = new ArrayList<>();
    new TreeMap<>(access.roles())
        .forEach((role, grants) -> {
          lines.add(line("role", role));
          for (Grant grant : grants) {
            KeyRange keys = grant.keys();
            lines.add(
                line(
                    "grant",
                    role,
                    grant.permission(),
                    grant.keyspace(),
                    HexFormat.of().formatHex(keys.from().array()),
                    keys.to() == null ? NOBODY : HexFormat.of().formatHex(keys.to().array())));
          }
        });
    new TreeMap<>(access.users())
        .forEach((name, user) ->
            lines.add(
                line(
                    "user",
                    name,
                    String.join(",", user.roles()),
                    String.join(",", user.passwords()),
                    user.quota().operationsPerSecond(),
                    user.quota().bytesPerSecond())));
    return lines;
  }

  private static String line(Move move, List<String> stores) {
    return line(
        "move",
        move.id(),
        move.shard(),
        move.from() == null ? NOBODY : places(List.of(move.from()), stores),
        move.to() == null ? NOBODY : places(List.of(move.to()), stores),
        move.phase(),
        move.fence(),
        move.reason(),
        move.plannedAtMs(),
        move.endedAtMs());
  }

  private static String places(List<String> some, List<String> stores) {
    return some.stream()
        .map(store -> Integer.toString(stores.indexOf(store)))
        .collect(Collectors.joining(","));
  }

  private static String line(Object... fields) {
    List<String> texts = Arrays.stream(fields).map(String::valueOf).toList();
    String line = String.join("\t", texts);
    if (!texts.stream().allMatch(ClusterStateCodec::isOneField)) {
      // Nobody could read the document any more, and nobody could repair it.
      throw new IllegalArgumentException("a fact with a tab or a line end: " + line);
    }
    return line;
  }

  private static boolean isOneField(String text) {
    return text.chars().noneMatch(c -> c == '\t' || c == '\n' || c == '\r');
  }

  /// Whether the member's name, addresses and other texts are free of tabs and line breaks.
  static boolean canBeWritten(Member member) {
    return Stream.of(
            member.name(),
            member.storeId(),
            member.grpcAddress(),
            member.raftAddress(),
            member.zone(),
            member.version())
        .allMatch(ClusterStateCodec::isOneField);
  }

  /// @throws IllegalArgumentException if the document has a format that this version does not know
  public static ClusterState decode(String text) {
    List<String[]> lines = text.lines().skip(1).map(line -> line.split("\t", -1)).toList();
    if (!text.startsWith(HEADER + "\n") || lines.isEmpty()) {
      throw new IllegalArgumentException(
          "the cluster's document was written by another version of Ringhold; start that version");
    }
    String[] head = lines.getFirst();
    List<Member> members = all(lines, "member").stream().map(ClusterStateCodec::member).toList();
    List<Move> moves = all(lines, "move").stream().map(fields -> move(fields, members)).toList();
    String[] limits = all(lines, "moves").getFirst();
    return new ClusterState(
        head[1],
        head[2],
        all(lines, "recovered-from").stream().map(fields -> fields[1]).toList(),
        Long.parseLong(head[3]),
        Integer.parseInt(head[4]),
        Integer.parseInt(head[5]),
        members,
        all(lines, "shard").stream().map(fields -> stores(fields[1], members)).toList(),
        sharding(all(lines, "shard")),
        stores(all(lines, "meta").getFirst()[1], members),
        keyspaces(lines, members),
        access(lines),
        new MoveQueue(
            moves.stream().filter(Move::isOpen).toList(),
            moves.stream().filter(move -> !move.isOpen()).toList(),
            Boolean.parseBoolean(limits[1]),
            limits.length > 4 ? MoveQueue.AUTOMATIC : Integer.parseInt(limits[2]),
            Long.parseLong(limits[3])),
        all(lines, "split").stream()
            .findFirst()
            .map(fields ->
                new Split(
                    Integer.parseInt(fields[1]),
                    Long.parseUnsignedLong(fields[2], 16),
                    Boolean.parseBoolean(fields[3])))
            .orElse(null),
        Long.parseLong(head[6]));
  }

  private static Sharding sharding(List<String[]> shards) {
    return shards.getFirst().length < 3
        ? Sharding.equal(shards.size())
        : Sharding.of(
            shards.stream().map(fields -> Long.parseUnsignedLong(fields[2], 16)).toList());
  }

  private static List<String[]> all(List<String[]> lines, String kind) {
    return lines.stream().filter(fields -> fields[0].equals(kind)).toList();
  }

  private static Member member(String[] fields) {
    return new Member(
        fields[1],
        fields[2],
        fields[3],
        fields[4],
        fields[5],
        fields[6],
        Integer.parseInt(fields[7]),
        Member.State.valueOf(fields[8]));
  }

  private static List<String> stores(String places, List<Member> members) {
    return names(places).stream()
        .map(place -> members.get(Integer.parseInt(place)).storeId())
        .toList();
  }

  private static List<Keyspace> keyspaces(List<String[]> lines, List<Member> members) {
    Map<String, AvailableLayout> available = new TreeMap<>();
    for (String[] fields : all(lines, "available")) {
      var quorums =
          new Quorums(
              Integer.parseInt(fields[3]),
              Integer.parseInt(fields[4]),
              Integer.parseInt(fields[5]));
      List<ReplicaSet> sets =
          all(lines, "replicas").stream()
              .filter(set -> set[1].equals(fields[1]))
              .map(set ->
                  new ReplicaSet(
                      Long.parseLong(set[2]), actors(members, set[3]), actors(members, set[4])))
              .toList();
      available.put(
          fields[1],
          new AvailableLayout(ConflictPolicy.valueOf(fields[2]), quorums, fields[6], sets));
    }
    return all(lines, "keyspace").stream()
        .map(fields -> keyspace(fields, available.get(fields[2])))
        .toList();
  }

  private static List<Actor> actors(List<Member> members, String joined) {
    return names(joined).stream()
        .map(actor -> actor.split("@", -1))
        .map(parts -> new Actor(stores(parts[0], members).getFirst(), Long.parseLong(parts[1])))
        .toList();
  }

  private static Keyspace keyspace(String[] fields, @Nullable AvailableLayout available) {
    boolean hasQuota = fields.length > 6;
    return new Keyspace(
        fields[1],
        Integer.parseInt(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        Boolean.parseBoolean(fields[5]),
        hasQuota
            ? new KeyspaceSize(Long.parseLong(fields[6]), Long.parseLong(fields[7]))
            : KeyspaceSize.NONE,
        hasQuota && Boolean.parseBoolean(fields[8]),
        available);
  }

  private static AccessPolicy access(List<String[]> lines) {
    Map<String, List<Grant>> roles = new TreeMap<>();
    all(lines, "role").forEach(fields -> roles.put(fields[1], new ArrayList<>()));
    for (String[] fields : all(lines, "grant")) {
      roles.computeIfAbsent(fields[1], _ -> new ArrayList<>()).add(grant(fields));
    }
    Map<String, AccessPolicy.User> users = new TreeMap<>();
    for (String[] fields : all(lines, "user")) {
      Quota quota =
          fields.length < 6
              ? Quota.NONE
              : new Quota(Long.parseLong(fields[4]), Long.parseLong(fields[5]));
      users.put(fields[1], new AccessPolicy.User(names(fields[2]), names(fields[3]), quota));
    }
    return new AccessPolicy(roles, users);
  }

  private static Grant grant(String[] fields) {
    return new Grant(
        Permission.valueOf(fields[2]),
        fields[3],
        new KeyRange(key(fields[4]), fields[5].equals(NOBODY) ? null : key(fields[5])));
  }

  private static Bytes key(String hexadecimal) {
    return Bytes.wrap(HexFormat.of().parseHex(hexadecimal));
  }

  private static List<String> names(String joined) {
    return joined.isEmpty() ? List.of() : List.of(joined.split(","));
  }

  private static Move move(String[] fields, List<Member> members) {
    return new Move(
        Long.parseLong(fields[1]),
        Integer.parseInt(fields[2]),
        fields[3].equals(NOBODY) ? null : stores(fields[3], members).getFirst(),
        fields[4].equals(NOBODY) ? null : stores(fields[4], members).getFirst(),
        Move.Phase.valueOf(fields[5]),
        Long.parseLong(fields[6]),
        fields[7],
        Long.parseLong(fields[8]),
        Long.parseLong(fields[9]));
  }
}
