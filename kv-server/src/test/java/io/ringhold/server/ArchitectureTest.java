package io.ringhold.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.ringhold.server.available.AvailableNode;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.request.AvailableBackend;
import io.ringhold.server.request.RequestAuthorizer;
import io.ringhold.server.request.StrongBackend;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.time.Deadline;
import java.io.ObjectInputStream;
import java.time.Clock;
import java.util.Random;
import java.util.Set;

@AnalyzeClasses(
    packages = "io.ringhold.server",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("architecture")
class ArchitectureTest {
  private static final String[] GRPC = {"io.grpc..", "io.ringhold.api..", "com.google.rpc.."};

  @ArchTest
  static final ArchRule onlyRaftKnowsRatis =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ringhold.server.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.ratis..");

  @ArchTest
  static final ArchRule onlyServicesAndTheirClientsKnowGrpc =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.ringhold.server.edge..",
              "io.ringhold.server.wire..",
              "io.ringhold.server.tls..",
              "io.ringhold.server.routing..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(GRPC);

  /// What serves one protocol serves any. [#onlyServicesAndTheirClientsKnowGrpc] holds the same for
  /// the request layer and for SQL.
  @ArchTest
  static final ArchRule shardCallsSpeakNoGrpc =
      noClasses()
          .that()
          .haveNameMatching(
              "io\\.ringhold\\.server\\.routing\\.(ShardDispatcher|LeaderDispatcher|DispatchContext|Route|Routes|Router|Forwarding|ScatterScan)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(GRPC);

  @ArchTest
  static final ArchRule theRequestLayerKnowsNoProtocol =
      noClasses()
          .that()
          .resideInAnyPackage("..server.request", "..server.failure", "..server.sql")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "..server.edge..",
              "..server.wire",
              "..server.node",
              "com.google.protobuf..",
              "io.vertx..",
              "io.quarkus..",
              "jakarta..");

  @ArchTest
  static final ArchRule theRequestLayerIsGivenItsClock =
      noClasses()
          .that()
          .resideInAnyPackage("..server.request", "..server.sql")
          .should()
          .callMethodWhere(
              target(owner(belongToAnyOf(System.class, Thread.class, Deadline.class)))
                  .and(
                      target(
                          nameMatching(
                              "nanoTime|currentTimeMillis|sleep|in|isOver|remainingNanos"))));

  /// Only the request layer checks permissions, so no adapter may reach keys past it.
  @ArchTest
  static final ArchRule adaptersKnowNoBackEnd =
      noClasses()
          .that()
          .resideInAnyPackage("..server.edge.http", "..server.edge.kv", "..server.sql")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              ShardDispatcher.class,
              LeaderDispatcher.class,
              AvailableNode.class,
              StrongBackend.class,
              AvailableBackend.class,
              RequestAuthorizer.class);

  @ArchTest
  static final ArchRule httpAndGrpcDoNotCallEachOther =
      slices()
          .matching("io.ringhold.server.edge.(*)")
          .that(
              DescribedPredicate.describe(
                  "serve keys", slice -> Set.of("http", "kv").contains(slice.getNamePart(1))))
          .should()
          .notDependOnEachOther();

  @ArchTest
  static final ArchRule quarkusStaysAtTheEdge =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.ringhold.server.shard..",
              "io.ringhold.server.raft..",
              "io.ringhold.server.routing..",
              "io.ringhold.server.wire..",
              "io.ringhold.server.membership..",
              "io.ringhold.server.disk..",
              "io.ringhold.server.node..",
              "io.ringhold.server.tls..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.quarkus..", "jakarta..", "org.eclipse.microprofile..");

  /// `RequestSpan` keeps keys and values out of traces, so nothing else may write to a span.
  @ArchTest
  static final ArchRule onlyTracingWritesSpans =
      noClasses()
          .that()
          .resideOutsideOfPackage("..server.tracing")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Span.class, SpanBuilder.class);

  @ArchTest
  static final ArchRule shardsAreDeterministic =
      noClasses()
          .that()
          .resideInAPackage("io.ringhold.server.shard..")
          .should()
          .dependOnClassesThat()
          .areAssignableTo(Random.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Clock.class)
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .dependOnClassesThat()
          .resideInAnyPackage("java.io..", "java.nio.file..", "java.net..");

  @ArchTest
  static final ArchRule onlyThePublicPackageOfTheEngine =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ringhold.server.boot")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.ringhold.storage.sstable..",
              "io.ringhold.storage.memtable..",
              "io.ringhold.storage.manifest..",
              "io.ringhold.storage.compaction..");

  /// What comes over the network must never decide which code runs.
  @ArchTest
  static final ArchRule nobodyReadsJavaObjectsOrRunsScripts =
      noClasses()
          .should()
          .dependOnClassesThat()
          .areAssignableTo(ObjectInputStream.class)
          .orShould()
          .dependOnClassesThat()
          .resideInAPackage("javax.script..");

  /// `ProcessExit` says why, and what to call instead.
  @ArchTest
  static final ArchRule nobodyCallsSystemExit =
      noClasses()
          .should()
          .callMethod(System.class, "exit", int.class)
          .orShould()
          .callMethod(Runtime.class, "exit", int.class);

  /// Ratis passes each follower's appends through the common pool, which has one thread on a small
  /// machine. Long work there would stop the replication of all shards.
  @ArchTest
  static final ArchRule nobodyUsesParallelStreams =
      noClasses().should().callMethodWhere(target(nameMatching("parallel|parallelStream")));

  /// Two would look at the disk at different moments: the one would still let writes in when the
  /// other has given up the ballast.
  @ArchTest
  static void aNodeHasOneDiskGuard(JavaClasses classes) {
    assertThat(
            classes.get(DiskGuard.class).getConstructorCallsToSelf().stream()
                .filter(call -> !call.getOriginOwner().isEquivalentTo(DiskGuard.class)))
        .hasSize(1);
  }

  @ArchTest
  static final ArchRule noCycles =
      slices().matching("io.ringhold.server.(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule noCyclesWithinTheEdge =
      slices().matching("io.ringhold.server.edge.(*)..").should().beFreeOfCycles();

  /// `RaftNode` puts the rooms together, so none of them may know it.
  @ArchTest
  static final ArchRule noCyclesWithinRaft =
      slices()
          .matching("io.ringhold.server.(**)")
          .that(describe("in raft", slice -> slice.getNamePart(1).startsWith("raft")))
          .should()
          .beFreeOfCycles();

  /// Who holds the store could write past the log, or read without being fresh.
  @ArchTest
  static final ArchRule aReplicaKeepsItsInsides =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ringhold.server.raft..")
          .should()
          .accessTargetWhere(
              targetOwner(equivalentTo(Replica.class))
                  .and(target(nameMatching("store|machine|stateMachine|view"))));
}
