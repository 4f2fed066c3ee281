package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.States.disk;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.Move.Phase;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Stories of moves, `moves/*.txt`: lines of commands, and below each question its answer. `step`
/// asks what comes next for the first open move, or the one that it names, after what was seen just
/// now. What shall be written is written: the story goes on from there. With
/// `-Dringhold.rewrite=true` the answers are written anew.
class NextMoveStepTest {
  static List<Path> stories() throws IOException {
    try (var files = Files.list(Path.of("src/test/resources/moves"))) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("stories")
  void goesOnAsWritten(Path story) throws IOException {
    var told = new Teller();
    Files.readAllLines(story).stream().filter(line -> !line.startsWith("  ")).forEach(told::tell);
    String text = String.join("\n", told.lines) + "\n";
    if (Boolean.getBoolean("ringhold.rewrite")) {
      Files.writeString(story, text);
    }
    assertThat(story).as("what is written, against what is done").hasContent(text);
  }

  private static final class Teller {
    private static final long NOW = 1_000;
    private static final Pattern MOVE =
        Pattern.compile("(\\d+)(?: from (\\w+))?(?: to (\\w+))?(?: ([A-Z]+))?");
    private static final Pattern LEADS =
        Pattern.compile("(\\w+) leads ([\\w ]+)(?:, ([\\w ]+) answer)?(, changing)?");

    private static final Pattern FENCE = Pattern.compile("fence (\\d+)");

    final List<String> lines = new ArrayList<>();
    private ClusterState state = States.of(0, List.of(), List.of());
    private Set<String> silent = Set.of();

    void tell(String line) {
      lines.add(line);
      String[] parts = line.split("[ :]+", 2);
      String rest = parts.length == 1 ? "" : parts[1];
      switch (parts[0]) {
        case "cluster" -> {
          state = cluster(rest.split(" \\| "));
          silent = Set.of();
        }
        case "shard" -> state = state.withStoresOf(0, disks(rest));
        case "drain" -> state = state.with(States.member(rest, "").in(Member.State.DRAINING));
        case "remove" -> state = state.with(States.member(rest, "").in(Member.State.REMOVED));
        case "replace" -> {
          String[] nodes = rest.split(" with ", 2);
          var facts = new AdminCommands.Facts(List.of(), Map.of(), Map.of(), List.of());
          state =
              ((ClusterDecision.Accepted)
                      AdminCommands.on(state, NOW).replace(nodes[0], nodes[1], facts))
                  .next();
        }
        case "move" -> state = state.withPlanned(List.of(move(rest)));
        case "rebuild" ->
            state =
                ((ClusterDecision.Accepted) RebuildPlanner.rebuild(state, disk(rest), 0, NOW))
                    .next();
        case "cancel" -> {
          Move ended = open(rest).orElseThrow().ended(Phase.CANCELLED, NOW);
          state = state.withMoves(state.moves().with(ended));
        }
        case "silent" -> silent = Set.copyOf(disks(rest));
        case "drains" ->
            lines.add("  " + Drains.resumed(state, NOW).map(this::write).orElse("nothing to plan"));
        case "pause" -> state = state.withMoves(state.moves().withPaused(true));
        case "resume" -> state = state.withMoves(state.moves().withPaused(false));
        case "due" ->
            NextMoveStep.dueMoves(state, silent).forEach(move -> lines.add("  " + text(move)));
        case "step" ->
            open(rest)
                .ifPresentOrElse(move -> step(move, rest), () -> lines.add("  no move is open"));
        case "repair" ->
            answer(VoterChanges.repair(state, 0, group(rest), _ -> replica("missing", rest)));
        default -> assertThat(line).matches("|#.*");
      }
    }

    /// Nodes, then the nodes of each shard.
    private static ClusterState cluster(String[] parts) {
      List<List<String>> shards = Stream.of(parts).map(part -> List.of(part.split(" "))).toList();
      return States.of(shards.get(1).size(), shards.getFirst(), shards.subList(1, shards.size()));
    }

    private Move move(String text) {
      Matcher parts = match(MOVE, text);
      Phase phase = parts.group(4) == null ? Phase.PLANNED : Phase.valueOf(parts.group(4));
      return new Move(
          state.nextId(),
          Integer.parseInt(parts.group(1)),
          parts.group(2) == null ? null : disk(parts.group(2)),
          parts.group(3) == null ? null : disk(parts.group(3)),
          phase,
          phase == Phase.SWAPPING || phase == Phase.CLEANING ? state.epoch() : 0,
          "by hand",
          1,
          0);
    }

    /// The one that the text begins with, or the first.
    private Optional<Move> open(String text) {
      List<Move> open = state.moves().open();
      return open.stream()
          .filter(move -> text.matches(move.id() + "\\b.*"))
          .findFirst()
          .or(() -> open.stream().findFirst());
    }

    private void step(Move move, String seen) {
      var observed =
          new NextMoveStep.Observed(group(seen), replica("from", seen), replica("to", seen));
      NextMoveStep step = NextMoveStep.of(state, move, observed, silent, NOW);
      assertThat(NextMoveStep.of(state, move, observed, silent, NOW))
          .as("taken again")
          .isEqualTo(step);
      answer(step);
    }

    private static Replica replica(String which, String seen) {
      Matcher is = Pattern.compile(which + " (\\w+)(?: (\\d+) of (\\d+))?").matcher(seen);
      return switch (is.find() ? is.group(1) : "absent") {
        case "absent" -> new Replica.Absent();
        case "copying" ->
            new Replica.Copying(Long.parseLong(is.group(2)), Long.parseLong(is.group(3)));
        case "open" -> new Replica.Open();
        case "damaged" -> new Replica.Failed("damaged");
        case "silent" -> new Replica.Unknown("silent");
        default -> throw new IllegalArgumentException(seen);
      };
    }

    private static Group group(String seen) {
      Matcher leads = LEADS.matcher(seen);
      return leads.find()
          ? new Group.Led(
              disk(leads.group(1)),
              disks(leads.group(2)),
              leads.group(4) != null,
              leads.group(3) == null ? List.of() : disks(leads.group(3)),
              OptionalLong.empty(),
              FENCE.matcher(seen).results().mapToLong(is -> Long.parseLong(is.group(1))).findAny())
          : new Group.Unknown("nobody says who leads");
    }

    private void answer(NextMoveStep step) {
      lines.add(
          switch (step) {
            case NextMoveStep.Wait(var note) -> "  wait: " + note;
            case NextMoveStep.PassLeadership(var shard, var leader, var to) ->
                "  %s passes shard %d to %s".formatted(name(leader), shard, name(to));
            case NextMoveStep.Swap(var shard, var fence, var leader, var before, var after) ->
                "  %s changes the voters of shard %d from %s to %s, fence %d"
                    .formatted(name(leader), shard, names(before), names(after), fence);
            case NextMoveStep.Write(var next) -> "  " + write(next);
          });
    }

    private String write(ClusterState next) {
      assertThat(next.epoch()).as("one change").isEqualTo(state.epoch() + 1);
      assertThat(next)
          .usingRecursiveComparison()
          .ignoringFields("epoch", "placement", "metaVoters", "moves.open", "moves.ended", "nextId")
          .isEqualTo(state);
      assertThat(moves(next).toList())
          .usingRecursiveFieldByFieldElementComparatorIgnoringFields(
              "from", "reason", "phase", "fence", "endedAtMs")
          .containsAll(moves(state).toList());
      // A source may pass from one move to another. Only a disk that was replaced may be dropped.
      assertThat(moves(next).toList())
          .usingRecursiveFieldByFieldElementComparatorOnFields("shard", "from", "reason")
          .containsAll(
              moves(state)
                  .filter(move -> move.from() == null || state.member(move.from()).isPresent())
                  .toList());
      List<String> news = new ArrayList<>(facts(next));
      news.removeAll(facts(state));
      state = next;
      return "epoch %d: %s".formatted(next.epoch(), String.join("; ", news));
    }

    private static List<String> facts(ClusterState state) {
      List<String> facts = new ArrayList<>();
      for (int shard = ClusterState.META; shard < state.shards(); shard++) {
        facts.add("shard %d on %s".formatted(shard, names(state.storesOf(shard))));
      }
      moves(state).map(Teller::text).forEach(facts::add);
      return facts;
    }

    private static Stream<Move> moves(ClusterState state) {
      return Stream.concat(state.moves().open().stream(), state.moves().ended().stream());
    }

    private static String text(Move move) {
      return "move %d of shard %d%s%s %s%s%s"
          .formatted(
              move.id(),
              move.shard(),
              move.from() == null ? "" : " from " + name(move.from()),
              move.to() == null ? "" : " to " + name(move.to()),
              move.phase() == Phase.PLANNED ? "PLANNED, " + move.reason() : move.phase(),
              move.fence() == 0 ? "" : ", fence " + move.fence(),
              move.endedAtMs() == 0 ? "" : ", at " + move.endedAtMs());
    }

    private static List<String> disks(String nodes) {
      return Stream.of(nodes.split(" ")).map(States::disk).toList();
    }

    private static String names(List<String> disks) {
      return disks.stream().map(Teller::name).collect(Collectors.joining(" "));
    }

    private static String name(String disk) {
      return disk.substring(disk("").length());
    }

    private static Matcher match(Pattern pattern, String text) {
      Matcher matcher = pattern.matcher(text);
      assertThat(matcher.matches()).as(text).isTrue();
      return matcher;
    }
  }
}
