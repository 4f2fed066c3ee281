package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.moves.Drain;
import io.ringhold.cli.moves.MoveForm;
import io.ringhold.cli.moves.MoveSpeed;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.Answer;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvAdmin;
import io.ringhold.client.Move;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `kv moves`: lists the unfinished and the latest moves of replicas between nodes.
@Command(
    name = "moves",
    header = "Shows the open moves, and those that ended last.",
    description = "ETA is when the copy ends, at the speed that this command measures.")
public final class MovesCommand extends ClientCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String CLEAR_SCREEN = "\033[H\033[2J";

  private final MoveSpeed speed = new MoveSpeed();

  @Option(
      names = "--watch",
      description = "Show each change until all moves and splits have ended.")
  private boolean watch;

  public MovesCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open()) {
      if (watch) {
        watch(client.admin());
      } else {
        show(sample(client.admin()));
      }
    }
    return ExitCode.OK;
  }

  // While a move copies, two samples are taken, since one gives no speed.
  private ClusterState sample(KvAdmin admin) throws InterruptedException {
    ClusterState state = admin.cluster().known();
    speed.sample(state, _ -> true, System.nanoTime());
    if (state.unfinishedMoves().stream().anyMatch(m -> m.phase() == Move.Phase.COPYING)) {
      Thread.sleep(POLL_INTERVAL);
      state = admin.cluster().known();
      speed.sample(state, _ -> true, System.nanoTime());
    }
    return state;
  }

  private void watch(KvAdmin admin) throws InterruptedException {
    var last = new HashMap<Long, String>();
    while (true) {
      switch (admin.cluster()) {
        case Answer.Known<ClusterState>(var state)
            when state.unfinishedMoves().isEmpty() && whyUnsettled(admin) instanceof String why ->
            console.say(why);
        case Answer.Known<ClusterState>(var state) -> {
          speed.sample(state, _ -> true, System.nanoTime());
          if (console.outIsTerminal() && !connection.json()) {
            console.write(CLEAR_SCREEN.getBytes(StandardCharsets.US_ASCII));
            show(state);
          } else {
            tellChanges(state, last);
          }
          console.flush();
          if (state.unfinishedMoves().isEmpty()) {
            return;
          }
        }
        case Answer.Unknown<ClusterState>(_, var why) -> console.say(unknown(why));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static @Nullable String whyUnsettled(KvAdmin admin) {
    return switch (admin.isSettled()) {
      case Answer.Known<Boolean>(var settled) ->
          settled ? null : "a shard is being split, and moves may follow; waiting";
      case Answer.Unknown<Boolean>(_, var why) -> unknown(why);
    };
  }

  private static String unknown(String why) {
    return "the progress of the moves is unknown (" + why + "); waiting";
  }

  private void tellChanges(ClusterState state, Map<Long, String> last) {
    boolean first = last.isEmpty();
    boolean changed = false;
    for (Move move : state.moves()) {
      String now = move.phase() + MoveForm.copied(move) + move.note();
      if (!now.equals(last.put(move.id(), now)) && !(first && move.isOver())) {
        changed = true;
        if (!connection.json()) {
          console.line(MoveForm.line(move, speed.left(move)));
        }
      }
    }
    if (connection.json() && (changed || first)) {
      console.line(json(state));
    } else if (first && state.unfinishedMoves().isEmpty()) {
      console.line(headline(state));
    }
  }

  private void show(ClusterState state) {
    if (connection.json()) {
      console.line(json(state));
      return;
    }
    console.line(headline(state));
    Drain.waits(state, console.command()).forEach(console::line);
    if (state.moves().isEmpty()) {
      return;
    }
    console.line("");
    var table = new Table("ID", "SHARD", "FROM", "TO", "PHASE", "COPIED", "ETA", "WHY", "NOTE");
    for (Move move : state.moves()) {
      table.line(
          move.id(),
          MoveForm.shard(move.shard()),
          move.from() == null ? "" : move.from(),
          move.to() == null ? "" : move.to(),
          MoveForm.phase(move),
          MoveForm.copied(move),
          speed.left(move).map(Units::duration).orElse(""),
          move.reason(),
          move.note());
    }
    table.printTo(console);
  }

  private String headline(ClusterState state) {
    int unfinished = state.unfinishedMoves().size();
    String line =
        "%s (epoch %d); %d at once, %s"
            .formatted(
                unfinished == 0 ? "no open moves" : unfinished + " open moves",
                state.epoch(),
                state.movesAtOnce(),
                state.bytesPerSecond() == 0
                    ? "no limit on bytes"
                    : Units.bytes(state.bytesPerSecond()) + "/s from each node");
    return state.movesPaused()
        ? line + "; PAUSED, resume them with: " + console.command() + " rebalance --resume"
        : line;
  }

  private Json json(ClusterState state) {
    return Json.object()
        .with("epoch", state.epoch())
        .with("unfinished", state.unfinishedMoves().size())
        .with("paused", state.movesPaused())
        .with("at_once", state.movesAtOnce())
        .with("bytes_per_second", state.bytesPerSecond())
        .with("moves", Json.array(state.moves(), move -> MoveForm.json(move, speed.left(move))));
  }
}
