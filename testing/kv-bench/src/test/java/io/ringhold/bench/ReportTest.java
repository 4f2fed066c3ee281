package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static final OptionalDouble UNKNOWN = OptionalDouble.empty();
  private static final Report.Row ROW = row();

  private static Report.Row row() {
    Map<String, Figures> figures = new LinkedHashMap<>();
    figures.put(
        "ringhold",
        new Figures(
            12_345.6,
            812,
            4_567,
            OptionalDouble.of(43.21),
            OptionalDouble.of(21),
            OptionalDouble.of(2.5),
            0));
    figures.put("etcd", new Figures(678, 1_500.4, 30_000, UNKNOWN, UNKNOWN, UNKNOWN, 2));
    return new Report.Row(new Cell(Workload.PUT, 16, Cell.JAVA), figures);
  }

  @Test
  void aTableForPeople() {
    assertThat(Report.head(List.of("ringhold", "etcd")) + "\n" + Report.line(ROW))
        .isEqualTo(
            """
                             | ringhold                                                       | etcd
                    at once  |    ops/s    p50 ms    p99 ms CPU µs/op  busiest  csw/op   err  |    ops/s    p50 ms    p99 ms CPU µs/op  busiest  csw/op   err  |     x etcd  goal
            put          16  |   12,346      0.81      4.57        43       21    2.50     0  |      678      1.50     30.00         -        -       -     2  |      18.21   2.2\
            """);
  }

  @Test
  void theFirstStoreIsComparedWithEachOther() {
    Map<String, Figures> figures = new LinkedHashMap<>();
    figures.put("new", new Figures(6_780, 1, 1, UNKNOWN, UNKNOWN, UNKNOWN, 0));
    figures.putAll(ROW.figures());
    assertThat(Report.head(List.copyOf(figures.keySet())))
        .endsWith("| x ringhold  |     x etcd  goal");
    assertThat(Report.line(new Report.Row(ROW.cell(), figures)))
        .endsWith("|       0.55  |      10.00   2.2");
  }

  @Test
  void whatIdleServersUse() {
    Map<String, Double> processors = new LinkedHashMap<>();
    processors.put("ringhold", 0.0421);
    processors.put("etcd", 0.031);
    assertThat(Report.idleLine(processors))
        .isEqualTo("processors used while nobody asks: ringhold 0.042, etcd 0.031");
    assertThat(Report.idleJson(processors))
        .isEqualTo(
            """
            {"store":"ringhold","workload":"idle","server_processors":0.042}
            {"store":"etcd","workload":"idle","server_processors":0.031}\
            """);
  }

  @Test
  void linesForPrograms() {
    assertThat(Report.json(ROW))
        .isEqualTo(
            """
            {"store":"ringhold","workload":"put","outstanding":16,"operations_per_second":12345.6,"p50_micros":812.0,"p99_micros":4567.0,"server_cpu_micros_per_operation":43.2,"server_context_switches_per_operation":2.50,"errors":0,"go_clients":0,"busiest_server_cpu_micros_per_operation":21.0}
            {"store":"etcd","workload":"put","outstanding":16,"operations_per_second":678.0,"p50_micros":1500.4,"p99_micros":30000.0,"server_cpu_micros_per_operation":null,"server_context_switches_per_operation":null,"errors":2,"go_clients":0,"busiest_server_cpu_micros_per_operation":null}\
            """);
  }
}
