package io.ringhold.verify.compatibility;

import static io.ringhold.verify.compatibility.Baseline.CHECKOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Programs that were written against a released commit keep working:
/// docs/reference/compatibility.md.
@Tag("slow")
final class ReleasedApisTest {
  private static final String RELEASES = "io.ringhold.verify.compatibility.Baseline#all";

  @ParameterizedTest
  @MethodSource(RELEASES)
  void theJavaClient(Baseline release) throws Exception {
    byte[] today = ClientClasses.jar(ClientClasses.onClassPath());
    requireNone(release, "client", ClientApi.breaks(Files.readAllBytes(release.client()), today));
  }

  /// The first two releases had no `kv-testing`.
  static List<Baseline> releasesWithTesting() throws IOException {
    return Baseline.all().stream()
        .filter(release -> !List.of("70cc97b6", "282af6ef").contains(release.toString()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releasesWithTesting")
  void theTestingLibrary(Baseline release) throws Exception {
    byte[] today = ClientClasses.jar(ClientClasses.ofTesting(CHECKOUT));
    requireNone(release, "testing", ClientApi.breaks(Files.readAllBytes(release.testing()), today));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void theProtos(Baseline release) throws Exception {
    var today = Protos.lines(Protos.of(CHECKOUT));
    requireNone(release, "protos", Lines.breaks(Files.readAllLines(release.protos()), today));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void commandsOptionsAndExitCodes(Baseline release) throws Exception {
    var today = Commands.of(CHECKOUT);
    requireNone(release, "commands", Lines.breaks(Files.readAllLines(release.commands()), today));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void httpCrdsAndChartValues(Baseline release) throws Exception {
    List<String> breaks = new ArrayList<>();
    for (String file : Baseline.documents(release.directory())) {
      var released = Documents.read(release.directory().resolve(file));
      breaks.addAll(Documents.breaks(file, released, Documents.read(CHECKOUT.resolve(file))));
    }
    requireNone(release, "documents", breaks);
  }

  /// A baseline that is deleted would compare nothing, and pass.
  @Test
  void theBaselinesAreThere() throws IOException {
    assertThat(Baseline.all())
        .extracting(Baseline::toString)
        .contains("70cc97b6", "282af6ef", "e540eb60", "5de6adce", "1facf278");
    assertThat(Baseline.documents(CHECKOUT.resolve("testing/compatibility/70cc97b6/api")))
        .hasSize(5);
    assertThat(Baseline.documents(CHECKOUT.resolve("testing/compatibility/282af6ef/api")))
        .hasSize(10);
    assertThat(Baseline.documents(CHECKOUT.resolve("testing/compatibility/e540eb60/api")))
        .hasSize(10);
    assertThat(Baseline.documents(CHECKOUT.resolve("testing/compatibility/5de6adce/api")))
        .hasSize(11);
  }

  private static void requireNone(Baseline release, String api, List<String> breaks)
      throws IOException {
    List<String> accepted = release.exceptions(api);
    List<String> others = breaks.stream().filter(one -> !accepted.contains(one)).toList();
    assertThat(others)
        .withFailMessage(
            "This breaks programs that were written against the release %s:%n  %s%nPut it back, and add"
                + " what is new beside it. See docs/reference/compatibility.md.",
            release, String.join("\n  ", others))
        .isEmpty();
    assertThat(accepted)
        .as("each line of %s/exceptions/%s.txt is still needed", release.directory(), api)
        .isSubsetOf(breaks);
  }
}
