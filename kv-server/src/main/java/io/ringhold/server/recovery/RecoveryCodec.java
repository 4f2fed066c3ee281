package io.ringhold.server.recovery;

import static java.lang.Long.parseLong;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.raft.recovery.ShardCopy;
import io.ringhold.server.shard.TransactionTrace;
import io.ringhold.storage.LogPosition;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Encodes reports and decisions as lines of tab-separated fields, and decodes them.
public final class RecoveryCodec {
  /// A report's first line. Raise its number if [RecoveryPlanner] changes how it uses reports.
  private static final String HEADER = "ringhold recovery report 1\n";

  /// The first line of a report that lists cancelled or expired plans. They change the next plan's
  /// id, so older versions must refuse the report, or they would found a cluster with another id.
  private static final String HEADER_WITH_ENDED_PLANS = "ringhold recovery report 2\n";

  private RecoveryCodec() {}

  public static String encode(RecoveryDecision decision) {
    return line(decision.decidedAtMs())
        + decision.reports().stream().map(RecoveryCodec::encode).collect(Collectors.joining());
  }

  public static String encode(DiskReport report) {
    var text =
        new StringBuilder(report.endedPlans().isEmpty() ? HEADER : HEADER_WITH_ENDED_PLANS)
            .append(line("disk", report.storeId(), report.stoppedFor()));
    report.endedPlans().forEach((planId, why) -> text.append(line("ended", planId, why)));
    ClusterStateCodec.encode(report.view()).lines().forEach(one -> text.append(line("view", one)));
    ClusterStateCodec.encode(report.logged())
        .lines()
        .forEach(one -> text.append(line("logged", one)));
    report
        .unusable()
        .forEach((shard, why) -> text.append(line("unusable", shard, why.replaceAll("\\s", " "))));
    for (ShardCopy copy : report.copies()) {
      LogPosition end = copy.logEnd();
      text.append(
          line(
              "copy",
              copy.name(),
              copy.shard(),
              copy.arc().start(),
              copy.arc().end(),
              copy.highestHash(),
              end.term(),
              end.index(),
              end.timestampMs(),
              copy.completeAtMs(),
              copy.lastVersion()));
      copy.voters()
          .forEach(set -> text.append(line("voters:" + copy.name(), String.join("\t", set))));
      for (TransactionTrace trace : copy.transactions()) {
        text.append(
            line(
                "txn:" + copy.name(),
                trace.id(),
                trace.kind(),
                HexFormat.of().formatHex(trace.anchor().toArray()),
                trace.anchorHash(),
                trace.committedAtMs()));
      }
    }
    return text.toString();
  }

  private static String line(Object... fields) {
    return Stream.of(fields).map(String::valueOf).collect(Collectors.joining("\t", "", "\n"));
  }

  public static RecoveryDecision decision(String text) {
    String[] parts = text.split("(?m)^(?=ringhold )", -1);
    return new RecoveryDecision(
        parseLong(parts[0].strip()), Stream.of(parts).skip(1).map(RecoveryCodec::report).toList());
  }

  public static DiskReport report(String text) {
    if (!text.startsWith(HEADER) && !text.startsWith(HEADER_WITH_ENDED_PLANS)) {
      throw new IllegalArgumentException(
          "the recovery was begun by another version of Ringhold; run that version on all survivors");
    }
    ListMultimap<String, String[]> lines = ArrayListMultimap.create();
    text.lines()
        .skip(1)
        .map(line -> line.split("\t", 2))
        .forEach(line -> lines.put(line[0], line[1].split("\t", -1)));
    String[] disk = lines.get("disk").getFirst();
    return new DiskReport(
        disk[0],
        disk[1],
        document(lines.get("view")),
        document(lines.get("logged")),
        lines.get("copy").stream().map(fields -> copy(fields, lines)).toList(),
        lines.get("unusable").stream()
            .collect(Collectors.toMap(fields -> Integer.valueOf(fields[0]), fields -> fields[1])),
        lines.get("ended").stream()
            .collect(Collectors.toMap(fields -> fields[0], fields -> fields[1])));
  }

  private static ClusterState document(List<String[]> lines) {
    return ClusterStateCodec.decode(
        lines.stream().map(fields -> line((Object[]) fields)).collect(Collectors.joining()));
  }

  private static ShardCopy copy(String[] fields, ListMultimap<String, String[]> lines) {
    return new ShardCopy(
        fields[0],
        Integer.parseInt(fields[1]),
        new Arc(parseLong(fields[2]), parseLong(fields[3])),
        parseLong(fields[4]),
        new LogPosition(parseLong(fields[5]), parseLong(fields[6]), parseLong(fields[7])),
        parseLong(fields[8]),
        parseLong(fields[9]),
        lines.get("voters:" + fields[0]).stream().<Set<String>>map(Set::of).toList(),
        lines.get("txn:" + fields[0]).stream().map(RecoveryCodec::trace).toList());
  }

  private static TransactionTrace trace(String[] fields) {
    return new TransactionTrace(
        fields[0],
        TransactionTrace.Kind.valueOf(fields[1]),
        Bytes.wrap(HexFormat.of().parseHex(fields[2])),
        parseLong(fields[3]),
        parseLong(fields[4]));
  }
}
