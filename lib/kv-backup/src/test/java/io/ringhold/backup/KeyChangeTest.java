package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeyChangeTest extends WithFakeCluster {
  private static final String OLD = "k".repeat(32);
  private static final String NEW = "n".repeat(32);

  @BeforeEach
  void fill() throws Exception {
    put("a", "1");
    backUp();
  }

  private Repository open(String key) throws IOException {
    return new Repository(bucket, key, this::now, warnings::add);
  }

  @Test
  void onlyTheNewestKeyOpensAllDataAndNoTableIsUploadedAgain() throws Exception {
    bucket.refuse("PUT tables/");
    for (String key : List.of(NEW, "m".repeat(32))) {
      repository.changeKey(key);
      repository = open(key);
      backUp();
    }
    for (String id : backups()) {
      assertThat(restored(of(id))).containsOnlyKeys("a");
    }
    for (String key : List.of(OLD, NEW)) {
      assertThatThrownBy(() -> open(key)).hasMessageContaining("not the key");
    }
    assertThat(warnings).isEmpty();
  }

  @Test
  void theOldKeyDecryptsNothingThatIsWrittenAfterwards() throws Exception {
    Set<String> before = new HashSet<>(bucket.objects.keySet());
    before.remove("cluster");
    repository.changeKey(NEW);
    repository = open(NEW);
    put("b", "2");
    backUp();
    ship();
    var leaked = new Encryption(new Encryption(OLD).keys(), OLD);
    for (var object : bucket.objects.entrySet()) {
      assertThat(leaked.decrypt(object.getKey(), object.getValue()).isPresent())
          .as(object.getKey())
          .isEqualTo(before.contains(object.getKey()));
    }
  }

  @Test
  void processesWithTheOldKeyStopAndDeleteNothing() throws Exception {
    Repository old = repository;
    try (var shipper = shipper()) {
      bucket.refuse("PUT cluster");
      assertThatThrownBy(() -> open(OLD).changeKey(NEW)).hasMessageContaining("Keep both keys");
      bucket.acceptAll();
      assertThatThrownBy(shipper::ship).hasMessageContaining("has just been changed");
    }
    repository = open(NEW);
    put("b", "2");
    String id = backUp();
    assertThatThrownBy(() -> Retention.keep(old, 1, Duration.ZERO, warnings::add))
        .hasMessageContaining("has just been changed");
    assertThat(restored(of(id))).containsOnlyKeys("a", "b");
  }

  @Test
  void afterAChangeThatStopsAtAnyRequestExactlyOneKeyOpensEverything() throws Exception {
    Map<String, byte[]> start = Map.copyOf(bucket.objects);
    for (int requests = 0; ; requests++) {
      bucket.objects.clear();
      bucket.objects.putAll(start);
      Repository old = open(OLD);
      bucket.failAfter(requests);
      Throwable failure = catchThrowable(() -> old.changeKey(NEW));
      bucket.acceptAll();
      List<String> opening =
          Stream.of(OLD, NEW).filter(key -> catchThrowable(() -> open(key)) == null).toList();
      assertThat(opening).hasSize(1);
      repository = open(opening.getFirst());
      verify(of(backUp()));
      if (failure == null) {
        assertThat(opening).containsExactly(NEW);
        return;
      }
    }
  }

  @Test
  void aWrongKeyIsRefusedAlsoWithoutTheClaim() throws IOException {
    bucket.delete("cluster");
    assertThatThrownBy(() -> open(NEW)).hasMessageContaining("not the key");
    assertThat(open(OLD).list()).hasSize(1);
    assertThat(warnings).singleElement().asString().contains("object cluster");
  }

  @Test
  void theSameKeyIsRefused() {
    assertThatThrownBy(() -> repository.changeKey(OLD + "\n"))
        .hasMessageContaining("nothing was changed");
  }
}
