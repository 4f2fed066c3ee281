package io.ringhold.verify;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringhold.client.Ringhold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Under a steady load on live data of constant size, nothing of a node may keep growing.
/// `-Dringhold.minutes=` sets the length.
@Tag("soak")
@EnabledOnOs(OS.LINUX)
class LongLifeIT {
  private static final int MINUTES = Integer.getInteger("ringhold.minutes", 60);
  private static final int SHARDS = 4;
  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final Path HISTOGRAMS = Path.of("target", "long-life").toAbsolutePath();

  /// A shard keeps the sessions of 10,000 clients, which takes 21 minutes at this rate.
  private static final int VISITORS_PER_SECOND = 8;

  /// The sessions are the last to level off. Transaction records are kept for 10 minutes.
  private static final int SETTLING_MINUTES = 24;

  /// Each third of the judged time needs several flushes and compactions, which take minutes.
  private static final int MINUTES_MIN = SETTLING_MINUTES + 3 * 8;

  @RegisterExtension final Clusters clusters = new Clusters();

  private final Map<Figure, List<Double>> samples = new LinkedHashMap<>();

  /// Its floor may rise by this amount, and by this share of itself.
  private record Figure(String name, double slack, double share) {}

  @Test
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void memoryThreadsFilesDiskAndLatencyLevelOff() throws Exception {
    ProcessCluster cluster = clusters.prepare(3, SHARDS);
    // By default the history would grow for the whole hour.
    cluster.set("RINGHOLD_HISTORY_MINUTES", "5");
    cluster.start();
    Files.createDirectories(HISTOGRAMS);
    var options = cluster.options().withDeadline(DEADLINE);
    try (var ringhold = Ringhold.connect(options);
        var load = new PacedLoad()) {
      var activities = new SteadyActivities(ringhold, options, SHARDS);
      load.start("overwrite", 10, 25, activities::overwrite);
      load.start("expire", 4, 5, activities::expire);
      load.start("queue", 4, 4, activities::queue);
      load.start("transfer", 4, 4, activities::transfer);
      load.start("watch", 4, 4, activities::watch);
      load.start("visit", 8, VISITORS_PER_SECOND, activities::visit);
      for (int minute = 1; minute <= MINUTES; minute++) {
        // The pauses of the collections that measure the heap lie between these times.
        Map<String, Double> p99 = load.measureUntil(Duration.ofMinutes(minute));
        System.out.printf(
            "LongLifeIT: minute %d, %d steps | %s | p99 in ms: %s%n",
            minute, load.steps(), sampleNodes(cluster, minute), sampleLatencies(p99));
      }
      load.finish(DEADLINE);
    }
    assertThat(ReplicaComparison.of(cluster).differences()).isEmpty();
    assumeTrue(
        MINUTES >= MINUTES_MIN,
        "The answers were right, but growth was not judged. Run at least %d minutes."
            .formatted(MINUTES_MIN));
    assertThat(growing())
        .as("What still grows. For the heap, compare the histograms in %s", HISTOGRAMS)
        .isEmpty();
  }

  private String sampleNodes(ProcessCluster cluster, int minute)
      throws IOException, InterruptedException {
    var line = new ArrayList<String>();
    for (ServerProcess node : cluster.nodes()) {
      String name = node.name();
      var now = Footprint.of(node, HISTOGRAMS.resolve("%s-%03d.txt".formatted(name, minute)));
      add(new Figure(name + " heap MiB", 12, 0), now.heapMib());
      add(new Figure(name + " RSS MiB", 24, 0), now.residentMib());
      add(new Figure(name + " threads", 6, 0), (double) now.threads());
      add(new Figure(name + " open files", 10, 0), (double) now.files());
      add(new Figure(name + " disk MiB", 16, 0), now.diskMib());
      line.add(name + ": " + now);
    }
    return String.join(" | ", line);
  }

  private String sampleLatencies(Map<String, Double> p99) {
    p99.forEach((activity, millis) -> add(new Figure(activity + " p99 ms", 5, 0.5), millis));
    return p99.entrySet().stream()
        .map(one -> "%s %.0f".formatted(one.getKey(), one.getValue()))
        .collect(joining(", "));
  }

  private void add(Figure figure, double value) {
    samples.computeIfAbsent(figure, _ -> new ArrayList<>()).add(value);
  }

  private List<String> growing() {
    var growing = new ArrayList<String>();
    samples.forEach((figure, values) -> {
      var growth = Growth.of(values.subList(SETTLING_MINUTES, values.size()));
      String floors =
          "%s: floors %.1f, %.1f, %.1f"
              .formatted(figure.name, growth.first(), growth.middle(), growth.last());
      System.out.println("LongLifeIT: " + floors);
      if (growth.exceeds(figure.slack + figure.share * growth.first())) {
        growing.add(floors);
      }
    });
    return growing;
  }
}
