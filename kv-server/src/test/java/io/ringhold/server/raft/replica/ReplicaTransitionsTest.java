package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.replica.ReplicaTransitions.Event;
import io.ringhold.server.raft.replica.ReplicaTransitions.Next;
import io.ringhold.server.raft.replica.ReplicaTransitions.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Every life in `src/test/resources/replica-lives.txt`: a title, and what happens to a replica
/// that is absent at first, each event with the state and the work that follow.
class ReplicaTransitionsTest {
  private static final Path CASES = Path.of("src/test/resources/replica-lives.txt");

  @TestFactory
  Stream<DynamicTest> goesAsItSays() throws IOException {
    String cases = Files.readString(CASES).replaceAll("(?m)^#.*\n", "").strip();
    return Arrays.stream(cases.split("\n\n"))
        .map(life -> life.lines().map(String::strip).toList())
        .map(life ->
            DynamicTest.dynamicTest(life.getFirst(), () -> live(life.subList(1, life.size()))));
  }

  private static void live(List<String> life) {
    ReplicaState state = new ReplicaState.Absent(0);
    for (String line : life) {
      String event = line.substring(0, line.indexOf("->")).strip();
      Next next = ReplicaTransitions.after(state, event(event));
      assertThat(event + " -> " + text(next)).isEqualTo(line.replaceAll(" +->", " ->"));
      state = next.state();
    }
  }

  private static Event event(String text) {
    String[] words = text.split(" ", 3);
    return switch (words[0]) {
      case "open" -> new Event.Open();
      case "copy" -> new Event.Copy();
      case "copied" -> new Event.Copied(Long.parseLong(words[1]), Long.parseLong(words[2]));
      case "fetched" -> new Event.Fetched();
      case "stopped" -> new Event.Stopped();
      case "drop" -> new Event.Drop();
      case "done" -> new Event.Done(Work.valueOf(words[1]));
      case "broke" -> new Event.Broke(Work.valueOf(words[1]), words[2], false);
      case "corrupt" -> new Event.Broke(Work.valueOf(words[1]), words[2], true);
      case "voteless" -> new Event.Voteless(Integer.parseInt(words[1]));
      case "outdated" -> new Event.Outdated(Integer.parseInt(words[1]));
      case "room" -> new Event.Room(Integer.parseInt(words[1]));
      case "retry" -> new Event.Retry(Integer.parseInt(words[1]));
      case "damaged" -> new Event.Fails(Integer.parseInt(words[1]), words[2], true, minutes(""));
      case "fails" -> {
        String[] problem = words[2].split(" after ", 2);
        yield new Event.Fails(
            Integer.parseInt(words[1]),
            problem[0],
            false,
            minutes(problem.length == 1 ? "" : problem[1]));
      }
      default -> throw new IllegalArgumentException(text);
    };
  }

  private static Duration minutes(String text) {
    return text.isEmpty() ? Duration.ofDays(365) : Duration.ofMinutes(Long.parseLong(text));
  }

  private static String text(Next next) {
    ReplicaState state = next.state();
    String name = state.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    String quarantine = state.quarantine();
    return name
        + " "
        + state.incarnation()
        + (state instanceof ReplicaState.Copying(_, var done, var total) && total > 0
            ? ", %d of %d".formatted(done, total)
            : "")
        + (quarantine == null ? "" : " (" + quarantine + ")")
        + (next.work() == null ? "" : ": " + next.work());
  }
}
