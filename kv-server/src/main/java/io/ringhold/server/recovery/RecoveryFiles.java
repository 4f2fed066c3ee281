package io.ringhold.server.recovery;

import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The files that a node keeps about the recovery of one cluster. They are named by the id of the
/// old cluster, so they lose their effect at the moment when the node has the new document.
record RecoveryFiles(Path directory) {
  private static final Logger LOG = System.getLogger(RecoveryFiles.class.getName());
  private static final String STOP_HEADER = "ringhold recovery stop 1";
  private static final String CONFIRMATION_HEADER = "ringhold recovery confirmation 1";
  private static final String ENDED_HEADER = "ringhold recovery ended 1";

  /// @param damaged the shards whose replicas were out of service, which a restart would forget
  record Stop(String planId, Set<Integer> damaged) {}

  static RecoveryFiles of(Path root, String clusterId) {
    return new RecoveryFiles(root.resolve("recovery").resolve(clusterId));
  }

  static List<RecoveryFiles> all(Path root) throws IOException {
    Path parent = root.resolve("recovery");
    return Files.exists(parent)
        ? DirectoryTrees.children(parent).stream().map(RecoveryFiles::new).toList()
        : List.of();
  }

  Optional<Stop> stop() throws IOException {
    return read("stop")
        .map(lines ->
            new Stop(
                lines.get(1),
                lines.stream().skip(2).map(Integer::valueOf).collect(Collectors.toSet())));
  }

  /// Reads the administrator's consent to a recovery plan; empty unless the file `stop` exists.
  Optional<Confirmation> confirmation() throws IOException {
    if (!(stop().orElse(null) instanceof Stop stop)) {
      return Optional.empty();
    }
    List<String> lines = read("confirmation").orElse(List.of());
    // A crash can leave the file of the next plan, which also lists all that this one had replaced.
    Confirmation.Replaced replaced =
        lines.isEmpty()
            ? Confirmation.Replaced.NONE
            : new Confirmation.Replaced(idsIn(lines.get(4)), idsIn(lines.get(5)));
    if (lines.isEmpty() || !lines.get(1).equals(stop.planId())) {
      return Optional.of(new Confirmation(stop.planId(), Instant.EPOCH, List.of(), true, replaced));
    }
    return Optional.of(
        new Confirmation(
            stop.planId(),
            Instant.parse(lines.get(2)),
            lines.subList(6, lines.size()),
            Boolean.parseBoolean(lines.get(3)),
            replaced));
  }

  private static List<String> idsIn(String line) {
    return Stream.of(line.split(" ")).skip(1).toList();
  }

  Map<String, String> endedPlans() throws IOException {
    return read("ended").orElse(List.of()).stream()
        .skip(1)
        .map(line -> line.split("\t", 2))
        .collect(Collectors.toMap(fields -> fields[0], fields -> fields[1]));
  }

  boolean hasDecision() {
    return Files.exists(directory.resolve("decision"));
  }

  Optional<RecoveryDecision> decision() throws IOException {
    return read("decision").map(lines -> RecoveryCodec.decision(String.join("\n", lines)));
  }

  /// Returns the new cluster's id if the cluster was recovered without this disk, or else empty.
  Optional<String> supersededBy() throws IOException {
    return read("superseded").map(List::getFirst);
  }

  void store(Stop stop) throws IOException {
    write(
        "stop",
        Stream.concat(
                Stream.of(STOP_HEADER, stop.planId()), stop.damaged().stream().map(String::valueOf))
            .toList());
  }

  void store(Confirmation confirmation) throws IOException {
    Stream<String> fields =
        Stream.of(
            CONFIRMATION_HEADER,
            confirmation.planId(),
            confirmation.storedAt().toString(),
            Boolean.toString(confirmation.isReported()),
            "replaced " + String.join(" ", confirmation.replaced().planIds()),
            "deciders " + String.join(" ", confirmation.replaced().deciders()));
    write("confirmation", Stream.concat(fields, confirmation.survivors().stream()).toList());
  }

  void storeEndedPlans(Map<String, String> reasons) throws IOException {
    Stream<String> plans =
        reasons.entrySet().stream()
            .map(plan -> plan.getKey() + "\t" + plan.getValue().replaceAll("\\s", " "));
    write("ended", Stream.concat(Stream.of(ENDED_HEADER), plans).toList());
  }

  void deleteStop() throws IOException {
    Files.delete(directory.resolve("stop"));
    Files.deleteIfExists(directory.resolve("confirmation"));
    DirectoryTrees.force(directory);
    logStep("deleted stop");
  }

  void store(RecoveryDecision decision) throws IOException {
    write("decision", RecoveryCodec.encode(decision).lines().toList());
  }

  void storeSupersededBy(String clusterId) throws IOException {
    write("superseded", List.of(clusterId));
  }

  /// Returns where the replicas from before a recovery stay until all shards are replicated again.
  Path oldReplicas() {
    return directory.resolve("old");
  }

  void keepOldReplicas() throws IOException {
    write("keep-old", List.of("old/ has a replica that the recovery could not use"));
  }

  boolean keepsOldReplicas() {
    return Files.exists(directory.resolve("keep-old"));
  }

  private Optional<List<String>> read(String name) throws IOException {
    try {
      return Optional.of(ChecksummedFile.read(directory.resolve(name)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (StartRefused e) {
      throw new IOException(e.why(), e);
    }
  }

  private void write(String name, List<String> lines) throws IOException {
    new DiskFileSystem().createDirectories(directory);
    ChecksummedFile.write(directory.resolve(name), lines);
    logStep("stored " + name);
  }

  void logStep(String step) {
    LOG.log(Level.INFO, "recovery: {0}", step);
  }
}
