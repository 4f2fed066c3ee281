package io.ringhold.bench;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A scenario of the part `large`. Its `toString` is its name on the command line.
sealed interface Scenario permits LargeScenario, DiskScenario {
  static List<Scenario> all() {
    return Stream.<Scenario>concat(
            Stream.of(LargeScenario.values()), Stream.of(DiskScenario.values()))
        .toList();
  }

  /// Lists and parses the names for picocli.
  final class Names implements Iterable<String>, ITypeConverter<Scenario> {
    @Override
    public Iterator<String> iterator() {
      return all().stream().map(Scenario::toString).iterator();
    }

    @Override
    public Scenario convert(String name) {
      return all().stream()
          .filter(scenario -> scenario.toString().equalsIgnoreCase(name.replace('_', '-')))
          .findFirst()
          .orElseThrow(
              () -> new TypeConversionException("%s is none of %s".formatted(name, all())));
    }
  }
}
