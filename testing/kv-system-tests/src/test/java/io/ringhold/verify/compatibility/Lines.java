package io.ringhold.verify.compatibility;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Compares APIs that are written down as lines, one for each thing that a program may rely on.
///
/// A line `X requires Y` is the other way round: it may go, but not come while X was released.
final class Lines {
  static final String REQUIRES = " requires ";

  private Lines() {}

  static List<String> breaks(Collection<String> released, Collection<String> today) {
    return Stream.concat(
            released.stream()
                .filter(line -> !line.contains(REQUIRES) && !today.contains(line))
                .map(line -> "gone: " + line),
            today.stream()
                .filter(line -> line.contains(REQUIRES) && !released.contains(line))
                .filter(line -> released.contains(line.substring(0, line.indexOf(REQUIRES))))
                .map(line -> "new: " + line))
        .toList();
  }
}
