package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {
  /// Otherwise the table would show figures of the Java client as if they were Go's.
  @ParameterizedTest
  @CsvSource({
    "--go-clients 0, 1 or more",
    "--go-clients 8 --workloads SCAN, measures only",
    "--go-clients 8 --only FAILOVER, measures only",
    "--go-clients 8 --tls, does not go with",
    "--go-clients 8 --available, does not go with"
  })
  void whatTheGoClientsCannotMeasureIsRefused(String arguments, String reason) {
    Main bench = CommandLine.populateCommand(new Main(), arguments.split(" ", -1));
    assertThatIllegalArgumentException().isThrownBy(bench::call).withMessageContaining(reason);
  }
}
