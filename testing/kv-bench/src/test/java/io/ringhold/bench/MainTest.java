package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {
  @Test
  void eachCellIsMeasuredOnceByTheClientsThatCanRunIt() {
    String arguments =
        "--go-clients 64,1,0 --outstanding 64,1 --workloads PUT,SCAN --tls --available --shards 3 --server-flags=-Xint --only WARMUP,THROUGHPUT,YCSB,ROLL";
    var options = CommandLine.populateCommand(new BenchOptions(), arguments.split(" ", -1));
    options.check();
    assertThat(Cell.all(options.workloads(), options.outstanding, options.goClients))
        .map(cell -> cell.label() + " at " + cell.outstanding())
        .containsExactly(
            "put go64 at 64",
            "put go1 at 1",
            "put go1 at 64",
            "put at 64",
            "put at 1",
            "scan at 64",
            "scan at 1");
  }

  /// Otherwise the table would show figures of the Java client as if they were Go's.
  @ParameterizedTest
  @CsvSource({
    "--go-clients=-1, 0 or more",
    "--go-clients 8 --workloads SCAN, measures only",
    "--go-clients 8 --only FAILOVER, measures only",
    "--go-clients 8 --http, does not go with",
    "--go-clients 8 --endpoints 127.0.0.1:1, does not go with"
  })
  void whatTheGoClientsCannotMeasureIsRefused(String arguments, String reason) {
    Main bench = CommandLine.populateCommand(new Main(), arguments.split(" ", -1));
    assertThatIllegalArgumentException().isThrownBy(bench::call).withMessageContaining(reason);
  }
}
