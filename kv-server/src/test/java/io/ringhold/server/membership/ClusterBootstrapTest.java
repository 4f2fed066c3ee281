package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.InitFile;
import io.ringhold.server.disk.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterBootstrapTest {
  private static final List<ConfiguredMember> MEMBERS =
      List.of(member("node-0"), member("node-1"), member("node-2"));

  @TempDir Path root;
  private final FakeNodes others = new FakeNodes();
  private Consumer<String> whileWaiting = _ -> {};

  /// What each of the other nodes says, ask by ask; the last one is said for ever.
  private static final class FakeNodes implements ClusterBootstrap.Introductions {
    private final Map<String, List<Optional<ClusterBootstrap.Introduction>>> sayings =
        new HashMap<>();
    private final List<String> asked = new ArrayList<>();

    void say(String name, Optional<ClusterBootstrap.Introduction> saying) {
      sayings.computeIfAbsent(name, _ -> new ArrayList<>()).add(saying);
    }

    @Override
    public Optional<ClusterBootstrap.Introduction> ask(ConfiguredMember member) {
      asked.add(member.name());
      var left = sayings.getOrDefault(member.name(), new ArrayList<>());
      return left.isEmpty() ? Optional.empty() : left.size() == 1 ? left.get(0) : left.remove(0);
    }
  }

  @BeforeEach
  void init() throws IOException {
    InitFile.create(root);
  }

  @Test
  void anEmptyDirectoryWaitsForInitAndUsesItUp() throws Exception {
    InitFile.useUp(root);
    assertWaitsUntil(ClusterInfo.NONE, root.resolve("init"));
    assertThat(root.resolve("init")).doesNotExist();
  }

  @Test
  void theOperatorPermitsTheFoundingWithAFileOfItsOwn(@TempDir Path clusterInfo) throws Exception {
    InitFile.useUp(root);
    assertWaitsUntil(ClusterInfo.in(clusterInfo), clusterInfo.resolve("init"));
  }

  private void assertWaitsUntil(ClusterInfo clusterInfo, Path permission) throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", hello("node-2", "disk-2"));
    var reasons = new ArrayList<String>();
    whileWaiting =
        reason -> {
          reasons.add(reason);
          assertThat(root.resolve("roster")).doesNotExist();
          assertThatCode(() -> Files.createFile(permission)).doesNotThrowAnyException();
        };
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      assertThat(founding("node-0", data, clusterInfo).awaitRoster()).isPresent();
    }
    assertThat(reasons).singleElement().asString().contains("kv-server init", root.toString());
  }

  @Test
  void initOutlastsAFailedFoundingButNotACrashAfterTheRoster() throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", hello("node-2", "disk-2"));
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      Path obstacle = Files.createDirectories(root.resolve("roster.new/in-the-way"));
      assertThatExceptionOfType(IOException.class)
          .isThrownBy(() -> founding("node-0", data).awaitRoster());
      assertThat(root.resolve("init")).exists();

      Files.delete(obstacle);
      Optional<InitialCluster> founded = founding("node-0", data).awaitRoster();
      InitFile.create(root);
      assertThat(founding("node-0", data).awaitRoster()).isEqualTo(founded);
      assertThat(root.resolve("init")).doesNotExist();
    }
  }

  @Test
  void theFirstMemberFoundsOnceAllHaveToldTheirDisks() throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", Optional.empty());
    others.say("node-2", hello("node-2", "disk-2"));
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      InitialCluster roster = founding("node-0", data).awaitRoster().orElseThrow();
      assertThat(roster.nodes())
          .containsExactly(
              entry("node-0", data.storeId()),
              entry("node-1", "disk-1"),
              entry("node-2", "disk-2"));
      assertThat(roster.shards()).isEqualTo(12);
      assertThat(roster.replication()).isEqualTo(3);
      assertThat(InitialCluster.read(root)).contains(roster);
    }
    assertThat(others.asked).containsExactly("node-1", "node-2", "node-1", "node-2");
  }

  @Test
  void theOthersAdoptTheFoundersRosterAndMakeNone() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 3);
      others.say("node-0", hello("node-0", "disk-0"));
      others.say("node-0", introduction("shop", "node-0", Optional.of(founded)));
      others.say("node-2", hello("node-2", "disk-2"));
      assertThat(founding("node-1", data).awaitRoster()).contains(founded);
      assertThat(InitialCluster.read(root)).contains(founded);
    }
  }

  @Test
  void withoutANumberOfShardsANewClusterGetsOneAndAnOldOneKeepsItsOwn() throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", hello("node-2", "disk-2"));
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      ClusterBootstrap unsaid = founding("node-0", data, ClusterInfo.NONE, OptionalInt.empty());
      InitialCluster founded = unsaid.awaitRoster().orElseThrow();
      assertThat(founded.shards()).isEqualTo(1);
      new InitialCluster("shop", founded.clusterId(), 12, 3, founded.nodes()).write(root);
      assertThat(unsaid.awaitRoster().orElseThrow().shards()).isEqualTo(12);
    }
  }

  @Test
  void anyMemberCanHandTheRosterOn() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 3);
      others.say("node-2", introduction("shop", "node-2", Optional.of(founded)));
      assertThat(founding("node-1", data).awaitRoster()).contains(founded);
    }
  }

  @Test
  void aNodeThatHasARosterAsksNobody() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 3);
      founded.write(root);
      assertThat(founding("node-1", data).awaitRoster()).contains(founded);
      assertThat(others.asked).isEmpty();
    }
  }

  @Test
  void aRestartDoesNotWriteTheRosterAgain() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 3);
      founded.write(root);
      // This makes every write of the file fail, as a full disk would.
      Files.createDirectories(root.resolve("roster.new/in-the-way"));
      assertThat(founding("node-1", data).awaitRoster()).contains(founded);
    }
  }

  @Test
  void aNodeOfAnotherClusterIsRefused() throws Exception {
    others.say("node-1", introduction("bank", "node-1", Optional.empty()));
    assertRefused("node-0", "h-node-1:7400 belongs to node node-1 of cluster bank");
  }

  /// Else one disk would stand for two nodes, and be two votes of three.
  @Test
  void anAddressThatBelongsToAnotherMemberIsRefused() throws Exception {
    others.say("node-1", hello("node-2", "disk-2"));
    others.say("node-2", hello("node-2", "disk-2"));
    assertRefused("node-0", "h-node-1:7400 belongs to node node-2 of cluster shop, not to node");
  }

  /// Each of them would found a cluster, and with more nodes than replicas both would take writes.
  @Test
  void ofTwoNodesThatBothStandFirstInTheirListsNoneFounds() throws Exception {
    List<ConfiguredMember> reordered = List.of(MEMBERS.get(1), MEMBERS.get(0), MEMBERS.get(2));
    others.say("node-1", hello("node-1", "disk-1", reordered));
    others.say("node-2", hello("node-2", "disk-2"));
    assertRefused("node-0", "Nothing was founded: give all nodes the same list in the same order");
    assertThat(InitialCluster.read(root)).isEmpty();
  }

  @Test
  void aClusterThatWasFoundedWithoutTheNodeMustAdmitIt() throws Exception {
    InitialCluster founded =
        new InitialCluster("shop", "id", 12, 3, List.of(entry("node-0", "disk-0")));
    assertMustBeAdmitted(founded);
  }

  @Test
  void aWipedDiskDoesNotComeBackUnderItsOldName() throws Exception {
    assertMustBeAdmitted(roster("shop", "the-disk-before", 12, 3));
  }

  /// Those that could show the roster have left or were replaced.
  @Test
  void aClusterThatExistsIsNotFoundedTwice() throws Exception {
    others.say("node-1", founded("node-1"));
    others.say("node-2", founded("node-2"));
    assertMustBeAdmitted("node-0");
  }

  @Test
  void nobodyWaitsForAFounderThatHasLeft() throws Exception {
    others.say("node-2", founded("node-2"));
    assertMustBeAdmitted("node-1");
  }

  /// All founders came back with empty disks, and somebody remembers that there was a cluster.
  @Test
  void aClusterWhoseDisksAreAllGoneIsNotFoundedAgain(@TempDir Path clusterInfo) throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", hello("node-2", "disk-2"));
    Files.writeString(clusterInfo.resolve("cluster-id"), "7d0c\n");
    Files.createFile(clusterInfo.resolve("init"));
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      assertThatExceptionOfType(StartRefused.class)
          .isThrownBy(() -> founding("node-0", data, ClusterInfo.in(clusterInfo)).awaitRoster())
          .withMessageContaining("cluster shop was founded before (cluster-id 7d0c)")
          .withMessageContaining("node-0, node-1, node-2 are empty")
          .withMessageContaining("nothing was founded")
          .withMessageContaining("attach them again");
    }
    assertThat(InitialCluster.read(root)).isEmpty();
  }

  @Test
  void whereNobodyRemembersAClusterItIsFounded(@TempDir Path clusterInfo) throws Exception {
    others.say("node-1", hello("node-1", "disk-1"));
    others.say("node-2", hello("node-2", "disk-2"));
    Files.writeString(clusterInfo.resolve("zones"), "machine-1=zone-1\n");
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      assertThat(founding("node-0", data, ClusterInfo.in(clusterInfo)).awaitRoster()).isPresent();
    }
  }

  /// To come back into the cluster that was founded is what a node with its disk should do.
  @Test
  void aFounderThatHasItsDiskComesBackAlsoWhenTheClusterIsRemembered(@TempDir Path clusterInfo)
      throws Exception {
    Files.writeString(clusterInfo.resolve("cluster-id"), "id");
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 3);
      founded.write(root);
      assertThat(founding("node-1", data, ClusterInfo.in(clusterInfo)).awaitRoster())
          .contains(founded);
    }
  }

  @Test
  void anEmptyFounderIsLetInByOthersThatHaveTheCluster(@TempDir Path clusterInfo) throws Exception {
    others.say("node-1", founded("node-1"));
    Files.writeString(clusterInfo.resolve("cluster-id"), "id");
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-0")) {
      assertThat(founding("node-0", data, ClusterInfo.in(clusterInfo)).awaitRoster()).isEmpty();
    }
  }

  private static Optional<ClusterBootstrap.Introduction> founded(String node) {
    return Optional.of(
        new ClusterBootstrap.Introduction(
            "shop",
            node,
            "disk-of-" + node,
            "",
            true,
            Optional.empty(),
            ConfiguredMember.text(MEMBERS)));
  }

  private void assertMustBeAdmitted(String node) throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", node)) {
      assertThat(founding(node, data).awaitRoster()).isEmpty();
    }
    assertThat(InitialCluster.read(root)).isEmpty();
    assertThat(root.resolve("init")).doesNotExist();
  }

  private void assertMustBeAdmitted(InitialCluster founded) throws Exception {
    others.say("node-0", introduction("shop", "node-0", Optional.of(founded)));
    assertMustBeAdmitted("node-1");
  }

  @Test
  void whatTheClusterWasFoundedWithCannotBeConfiguredAway() throws Exception {
    assertRefusedOnceFounded("bank", 12, 3, "the roster is of cluster bank");
  }

  @Test
  void aFounderStartsWithAnotherReplicationInItsSettings() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster founded = roster("shop", data.storeId(), 12, 1);
      founded.write(root);
      assertThat(founding("node-1", data).awaitRoster()).contains(founded);
    }
  }

  @Test
  void aMovedAddressIsRefused() throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      InitialCluster.Entry elsewhere =
          new InitialCluster.Entry("node-1", data.storeId(), "h-node-1:7400", "elsewhere:7500", "");
      new InitialCluster("shop", "id", 12, 3, List.of(elsewhere)).write(root);
      assertThatExceptionOfType(StartRefused.class)
          .isThrownBy(() -> founding("node-1", data).awaitRoster())
          .withMessageContaining("Raft address of node-1 elsewhere:7500");
    }
  }

  private void assertRefusedOnceFounded(String cluster, int shards, int replication, String why)
      throws Exception {
    try (DataDirectory data = DataDirectory.open(root, "shop", "node-1")) {
      roster(cluster, data.storeId(), shards, replication).write(root);
      assertThatExceptionOfType(StartRefused.class)
          .isThrownBy(() -> founding("node-1", data).awaitRoster())
          .withMessageContaining(why);
    }
  }

  private void assertRefused(String node, String why) throws StartRefused, IOException {
    try (DataDirectory data = DataDirectory.open(root, "shop", node)) {
      assertThatExceptionOfType(StartRefused.class)
          .isThrownBy(() -> founding(node, data).awaitRoster())
          .withMessageContaining(why);
    }
  }

  private ClusterBootstrap founding(String node, DataDirectory data) {
    return founding(node, data, ClusterInfo.NONE);
  }

  private ClusterBootstrap founding(String node, DataDirectory data, ClusterInfo clusterInfo) {
    return founding(node, data, clusterInfo, OptionalInt.of(12));
  }

  private ClusterBootstrap founding(
      String node, DataDirectory data, ClusterInfo clusterInfo, OptionalInt shards) {
    var plan = new ClusterBootstrap.Plan("shop", node, "", shards, 3, MEMBERS);
    return new ClusterBootstrap(plan, data, others, clusterInfo, whileWaiting);
  }

  private static InitialCluster roster(
      String cluster, String storeId, int shards, int replication) {
    return new InitialCluster(
        cluster,
        "id",
        shards,
        replication,
        List.of(entry("node-0", "disk-0"), entry("node-1", storeId), entry("node-2", "disk-2")));
  }

  private static Optional<ClusterBootstrap.Introduction> hello(String node, String storeId) {
    return hello(node, storeId, MEMBERS);
  }

  private static Optional<ClusterBootstrap.Introduction> hello(
      String node, String storeId, List<ConfiguredMember> members) {
    return Optional.of(
        new ClusterBootstrap.Introduction(
            "shop", node, storeId, "", false, Optional.empty(), ConfiguredMember.text(members)));
  }

  private static Optional<ClusterBootstrap.Introduction> introduction(
      String cluster, String node, Optional<InitialCluster> roster) {
    return Optional.of(
        new ClusterBootstrap.Introduction(
            cluster,
            node,
            "disk-of-" + node,
            "",
            roster.isPresent(),
            roster,
            ConfiguredMember.text(MEMBERS)));
  }

  private static InitialCluster.Entry entry(String name, String storeId) {
    return new InitialCluster.Entry(
        name, storeId, "h-" + name + ":7400", "h-" + name + ":7500", "");
  }

  private static ConfiguredMember member(String name) {
    return new ConfiguredMember(name, "h-" + name + ":7400", "h-" + name + ":7500");
  }
}
