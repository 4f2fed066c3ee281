package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.Catalog;
import io.ringhold.api.admin.v1.User;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SavedCatalogTest {
  private static final Manifest BACKUP =
      Manifest.newBuilder()
          .setTakenAtMs(100)
          .setAccess(AccessResponse.newBuilder().addUsers(user("leaver", "admin")))
          .build();

  private static User user(String name, String... roles) {
    return User.newBuilder().setName(name).addAllRoles(List.of(roles)).build();
  }

  private static Catalog.Builder period(long fromMs, long untilMs, User... users) {
    return Catalog.newBuilder().setFromMs(fromMs).setUntilMs(untilMs).addAllUsers(List.of(users));
  }

  private static SavedCatalog at(long atMs, Catalog.Builder... periods) {
    var saved = new SavedCatalog(BACKUP, atMs);
    var segment = Segment.newBuilder();
    Stream.of(periods).forEach(segment::addCatalogs);
    saved.take(segment.build());
    return saved;
  }

  @Test
  void eachMomentHasTheUsersOfItsPeriod() {
    Map<Long, List<String>> expected =
        Map.of(
            150L,
            List.of("leaver"),
            199L,
            List.of("leaver"),
            200L,
            List.of(),
            300L,
            List.of("new"),
            999L,
            List.of("new"));
    expected.forEach((atMs, names) -> {
      var saved =
          at(
              atMs,
              period(199, 199, user("leaver", "admin")),
              period(200, 299),
              period(300, 400, user("new")));
      assertThat(saved.access().getUsersList()).map(User::getName).isEqualTo(names);
      assertThat(saved.doubts(Restore.Selection.ALL)).isEmpty();
    });
  }

  @Test
  void aChangeAtAnUnknownTimeGrantsNothingAndIsNamed() {
    var saved = at(150, period(200, 200, user("leaver", "reader"), user("new", "admin")));
    assertThat(saved.access().getUsersList()).containsExactly(user("leaver"));
    assertThat(saved.doubts(Restore.Selection.ALL))
        .singleElement()
        .asString()
        .contains("user leaver, user new");
    assertThat(saved.doubts(new Restore.Selection("default", null, "", false))).isEmpty();
  }

  @Test
  void aKeyspaceThatIsDroppedAtAnUnknownTimeIsRestoredAndNamed() {
    var saved = at(150, period(120, 120).addKeyspaces(FakeCluster.named("gone")), period(200, 200));
    assertThat(saved.keyspaces()).containsOnlyKeys("gone");
    assertThat(saved.doubts(new Restore.Selection("gone", null, "", false)))
        .singleElement()
        .asString()
        .contains("keyspace gone");
  }

  @Test
  void keyspacesThatAppearAtAnUnknownTimeAreNamed() {
    var saved = new SavedCatalog(BACKUP, 150);
    var segment =
        Segment.newBuilder()
            .addCatalogs(
                period(200, 200, user("leaver", "admin"))
                    .addKeyspaces(FakeCluster.named("empty").setId(8)));
    segment
        .addPagesBuilder()
        .addChangesBuilder()
        .setKey(ByteString.copyFrom(new byte[] {0, 0, 0, 7}))
        .setValue(ByteString.EMPTY)
        .setWrittenAtMs(120);
    saved.take(segment.build());
    assertThat(saved.doubts(Restore.Selection.ALL))
        .singleElement()
        .asString()
        .contains("keyspace empty", "created and dropped");
  }

  @Test
  void aLogWithoutUsersIsNotTrustedForLong() {
    var saved = new SavedCatalog(BACKUP, 99_999);
    var old = Segment.newBuilder();
    old.addPagesBuilder().setCompleteAtMs(100_000);
    saved.take(old.build());
    assertThat(saved.access()).isEqualTo(BACKUP.getAccess());
    assertThat(saved.doubts(Restore.Selection.ALL))
        .singleElement()
        .asString()
        .contains("has no users");
  }
}
