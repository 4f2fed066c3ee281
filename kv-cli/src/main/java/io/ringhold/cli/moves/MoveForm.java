package io.ringhold.cli.moves;

import io.ringhold.client.ClusterState;
import io.ringhold.client.Move;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Formats moves of replicas between nodes, and their progress, as text and as JSON.
public final class MoveForm {
  private MoveForm() {}

  /// Formats a shard as its number, or as `meta` for the meta group.
  public static String shard(int shard) {
    return shard == ClusterState.META ? "meta" : Integer.toString(shard);
  }

  /// Formats a shard as a JSON number, or as the text `meta` for the meta group.
  public static Json shardJson(int shard) {
    return shard == ClusterState.META ? new Json.Text("meta") : Json.number(shard);
  }

  public static String phase(Move move) {
    return move.phase().name().toLowerCase(Locale.ROOT);
  }

  /// Formats a move's source and target, such as `shard 3 from node-1 to node-4`.
  public static String way(Move move) {
    if (move.from() != null && move.from().equals(move.to())) {
      return "shard %s to the new disk of %s".formatted(shard(move.shard()), move.to());
    }
    return "shard "
        + shard(move.shard())
        + (move.from() == null ? "" : " from " + move.from())
        + (move.to() == null ? "" : " to " + move.to());
  }

  /// Formats a move's progress, such as `12.0 MiB of 26.5 MiB (45 %)`; empty while it is unknown.
  public static String copied(Move move) {
    if (move.bytesTotal() <= 0) {
      return "";
    }
    return "%s of %s (%s)"
        .formatted(
            Units.bytes(move.bytesDone()),
            Units.bytes(move.bytesTotal()),
            Units.percent(fraction(move)));
  }

  static double fraction(Move move) {
    return move.bytesTotal() <= 0 ? 0 : Math.min(1, (double) move.bytesDone() / move.bytesTotal());
  }

  /// Formats a move as one line, with its id, shard, nodes, phase, progress and remaining time.
  public static String line(Move move, Optional<Duration> left) {
    var line = new StringBuilder("move %d: %s, %s".formatted(move.id(), way(move), phase(move)));
    if (move.phase() == Move.Phase.COPYING && !copied(move).isEmpty()) {
      line.append(", ").append(copied(move));
    }
    left.ifPresent(time -> line.append(", ").append(Units.duration(time)).append(" left"));
    if (!move.note().isEmpty()) {
      line.append("; ").append(move.note());
    }
    return line.toString();
  }

  public static Json json(Move move, Optional<Duration> left) {
    return Json.object()
        .with("id", move.id())
        .with("shard", shardJson(move.shard()))
        .with("from", nullable(move.from()))
        .with("to", nullable(move.to()))
        .with("phase", phase(move))
        .with("reason", move.reason())
        .with("note", move.note())
        .with("bytes_done", move.bytesDone())
        .with("bytes_total", move.bytesTotal())
        .with(
            "eta_millis", left.map(Duration::toMillis).map(Json::number).orElseGet(Json.Null::new))
        .with("planned_at_millis", move.plannedAtMillis())
        .with("ended_at_millis", move.endedAtMillis());
  }

  public static Json.Struct json(Move.Plan plan) {
    return Json.object()
        .with("epoch", plan.epoch())
        .with("splits", plan.splits())
        .with("moves", Json.array(plan.moves(), move -> json(move, Optional.empty())));
  }

  private static Json nullable(@Nullable String text) {
    return text == null ? new Json.Null() : new Json.Text(text);
  }
}
