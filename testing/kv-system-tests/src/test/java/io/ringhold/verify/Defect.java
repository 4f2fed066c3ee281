package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// The negative controls that patch the source of kv-server. Each replaces one piece of text, so
/// the server needs no switch for it. [DefectIT] compiles them all.
public enum Defect {
  CACHED_READS(
      "shard/ShardMachine.java",
      "LOCKED) {\n      QueryResult answer = answer(query);",
      """
      LOCKED) {
      QueryResult answer =
          shard < 0
              ? answer(query)
              : (QueryResult)
                  System.getProperties()
                      .computeIfAbsent(
                          java.util.List.of(shard, query, System.currentTimeMillis() / 500),
                          _ -> answer(query));
      """),
  WRONG_RECEIPT(
      "shard/ShardMachine.java",
      "Written(receipt, firstVersion",
      "Written(new Receipt(shard, receipt.term(), receipt.index() ^ 1), firstVersion"),
  RETRY_APPLIED_AGAIN("shard/ClientSessions.java", "if (answer != null) {", "if (false) {"),
  REFUSED_WRITE_APPLIED(
      "shard/ShardMachine.java",
      "return new Outcome.ConditionFailed(receipt, i, version);",
      """
      if (operation instanceof Operation.Put put) {
        store.write(new WriteBatch().put(put.key(), put.value()));
      }
      return new Outcome.ConditionFailed(receipt, i, version);
      """),
  STALE_FOLLOWER_READS(
      "request/StrongBackend.java",
      "level == null ? new ReadLevel.Linearizable() : level",
      "level == null || level instanceof ReadLevel.Linearizable ? new ReadLevel.Stale() : level"),
  PARTIAL_BATCH(
      "shard/ShardMachine.java",
      "return new Outcome.ConditionFailed(receipt, i, version);",
      "store.write(batch); return new Outcome.ConditionFailed(receipt, i, version);"),
  SCAN_SKIPS_KEYS(
      "routing/ScatterScan.java",
      "part.rows.addAll(page.rows());",
      "part.rows.addAll(page.more() ? page.rows().subList(1, page.rows().size()) : page.rows());"),
  EMPTY_DISK_VOTES(
      "boot/NodeBoot.java",
      "Path root = data.root();",
      "Path root = data.root().resolve(\"disk-\" + System.nanoTime());"),
  ROLLED_BACK_DISK_VOTES(
      "membership/DiskRollbackDetector.java", "!marks.history().contains(mark)", "false"),
  INCONSISTENT_ROUTING(
      "routing/Router.java",
      "return view.state().sharding();",
      "var starts = new java.util.ArrayList<>(view.state().sharding().starts()); java.util.Collections.rotate(starts, self.equals(\"node-0\") ? 0 : 1); return Sharding.of(starts);"),
  SILENT_NODE_EVICTED(
      "membership/ClusterController.java",
      "if (meta.own().filter(due.negate()).isPresent()) {",
      """
      if (meta.own().filter(due.negate()).isPresent()) {
      for (Member member : founding.members()) {
        boolean silent =
            peerCalls.replica(member, 0, 0) instanceof NextMoveStep.Replica.Unknown;
        meta.change(
            java.util.Optional.empty(),
            now -> {
              var verbs = io.ringhold.server.cluster.AdminCommands.on(now, 0);
              return silent
                  ? verbs.beginMaintenance(member.name())
                  : verbs.endMaintenance(member.name());
            },
            Deadline.in(TIMEOUT));
      }
      """),
  IMMEDIATE_EXPIRY("shard/ShardMachine.java", ": nowMs + ttlMs", ": nowMs"),
  UNCHECKED_TRANSACTION(
      "request/TransactionHandler.java",
      "new Txn(checks, reads, writes)",
      "new Txn(writes.isEmpty() ? checks : List.of(), reads, writes)"),
  UNPINNED_SNAPSHOT("request/PagedScan.java", "return token == null", "return true"),
  NO_DEFAULT_SNAPSHOT("request/Requests.java", "return isLinearizable &&", "return false &&"),
  NO_LIMIT_BEFORE_LOGIN(
      "edge/connections/PreLoginThrottle.java", "unpaidBytes > bytesAtOnce", "false"),
  UNAUTHORIZED_SCANS(
      "request/RequestAuthorizer.java",
      "if (access.reads() ",
      "if (access.reads() && access.range() == null "),
  WRONG_BACKUP_DIGEST("transfer/BackupDigest.java", "digest.add(cursor);", ""),
  BLOCKED_LEADER_STAYS(
      "raft/leadership/LeaderFitness.java", "pollsWithoutServing >= POLLS_UNTIL_STUCK", "false"),
  ACCEPTS_DURING_TLS_RELOAD(
      "edge/connections/WebPorts.java", "setPaused(!accepts)", "setPaused(false)"),
  SUPERSEDED_DISK_VOTES(
      "recovery/SupersededCheck.java", "RecoveredCluster.supersedes(heard, own)", "false"),
  CRASH_AT_EACH_RECOVERY_STEP(
      "recovery/RecoveryFiles.java",
      "LOG.log(Level.INFO, \"recovery: {0}\", step);",
      """
      if (directory.resolve("crashed-" + step.hashCode()).toFile().mkdir()) {
        System.err.println("ringhold: crashed in the recovery: " + step);
        Runtime.getRuntime().halt(137);
      }
      """),
  WRITES_TO_SPLIT_OFF_KEYS("shard/ShardMachine.java", "if (!isOwn(write)) {", "if (false) {"),
  WATCH_DROPS_CHANGES(
      "shard/ChangeHistory.java",
      "changes.add(change);",
      "if (version % 10_000 != 9_999) changes.add(change);");

  private static final String SOURCES = "kv-server/src/main/java/io/ringhold/server";

  private final String file;
  private final String right;
  private final String wrong;

  /// @param file below `io/ringhold/server`
  /// @param right must stand there exactly once, so that a test whose place has gone fails
  Defect(String file, String right, String wrong) {
    this.file = file;
    this.right = right;
    this.wrong = wrong;
  }

  public String wrong() {
    return wrong;
  }

  /// Today's source of the file, with this defect.
  public String source() throws IOException {
    String source = Files.readString(checkout().resolve(SOURCES).resolve(file));
    assertThat(Pattern.compile(right, Pattern.LITERAL).matcher(source).results())
        .as("places in %s with: %s", file, right)
        .hasSize(1);
    return source.replace(right, wrong);
  }

  private static Path checkout() {
    return Path.of(System.getProperty("ringhold.home", "../.."));
  }

  /// Makes a directory that can be `ringhold.home`, with the packaged server but for this defect.
  ///
  /// @return that server, for [ServerProcess#use]
  public Path build(Path home) throws IOException {
    ServerCopy server = ServerCopy.in(home.resolve("kv-server/target/quarkus-app"));
    Files.copy(checkout().resolve("kv-server/server.jvm"), home.resolve("kv-server/server.jvm"));
    try (var jars = serverJars()) {
      server.put(compile(jars, home));
    }
    return server.app();
  }

  /// Opens the jars of the packaged server once, for any number of compilations.
  static StandardJavaFileManager serverJars() throws IOException {
    var jars = ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, UTF_8);
    try (Stream<Path> files = Files.walk(ServerProcess.packaged())) {
      jars.setLocationFromPaths(
          StandardLocation.CLASS_PATH,
          files.filter(path -> path.toString().endsWith(".jar")).sorted().toList());
    }
    return jars;
  }

  /// Compiles the patched file below `home`, and returns the directory of its classes.
  Path compile(StandardJavaFileManager jars, Path home) throws IOException {
    Path changed = home.resolve(file);
    Files.createDirectories(changed.getParent());
    Files.writeString(changed, source());
    Path classes = Files.createDirectory(home.resolve("classes"));
    jars.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
    var errors = new StringWriter();
    List<String> options = List.of("-proc:none", "-parameters");
    boolean compiled =
        ToolProvider.getSystemJavaCompiler()
            .getTask(errors, jars, null, options, null, jars.getJavaFileObjects(changed))
            .call();
    assertThat(compiled).as("%s compiles: %s", this, errors).isTrue();
    return classes;
  }
}
