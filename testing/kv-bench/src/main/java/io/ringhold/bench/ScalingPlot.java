package io.ringhold.bench;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// Plots capacity against nodes as SVG: a panel for each workload, a colour for each client.
final class ScalingPlot {
  private static final int PANEL_WIDTH = 420;
  private static final int HEIGHT = 350;
  private static final int LEFT = 70;
  private static final int RIGHT = 370;
  private static final int TOP = 45;
  private static final int BOTTOM = 275;
  private static final int GRID_LINES = 5;

  private final StringBuilder svg = new StringBuilder();
  private final List<ScalingRow> rows;
  private final List<Integer> sizes;
  private final double gridStep;

  private ScalingPlot(List<ScalingRow> rows) {
    this.rows = rows;
    sizes = rows.stream().map(row -> row.cluster().nodes()).distinct().toList();
    double highest =
        rows.stream()
            .mapToDouble(row -> Math.max(row.cluster().capacity(), linear(row)))
            .reduce(GRID_LINES, Math::max);
    double magnitude = Math.pow(10, Math.floor(Math.log10(highest / GRID_LINES)));
    gridStep = Math.ceil(highest / GRID_LINES / magnitude) * magnitude;
  }

  /// Returns the SVG document for benchmark results that are sorted by their number of nodes.
  static String of(List<ScalingRow> rows) {
    var panels = new StringBuilder();
    int width = 0;
    for (Workload workload : rows.stream().map(ScalingRow::workload).distinct().toList()) {
      var plot = new ScalingPlot(rows.stream().filter(row -> row.workload() == workload).toList());
      panels.append(
          "<g transform='translate(%s)'>\n%s</g>\n".formatted(width, plot.panel(workload)));
      width += PANEL_WIDTH;
    }
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='%s' height='%s' font-family='sans-serif' font-size='12'>
    <title>Capacity against nodes, projected from one machine</title>
    <rect width='100%%' height='100%%' fill='white'/>
    %s</svg>
    """
        .formatted(width, HEIGHT, panels);
  }

  private String panel(Workload workload) {
    int middle = (LEFT + RIGHT) / 2;
    text(middle, TOP - 22, "middle", workload + "s per processor second of the busiest node");
    for (int line = 0; line <= GRID_LINES; line++) {
      int y = y(line * gridStep);
      svg.append("<path d='M%s %sH%s' stroke='#ddd'/>\n".formatted(LEFT, y, RIGHT));
      text(LEFT - 8, y + 4, "end", String.format(Locale.ROOT, "%,.0f", line * gridStep));
    }
    sizes.forEach(nodes -> text(x(nodes), BOTTOM + 18, "middle", nodes.toString()));
    text(middle, BOTTOM + 36, "middle", "nodes, projected from one machine");
    if (hasControl()) {
      text(middle, BOTTOM + 58, "middle", "dashed: independent clusters of three nodes");
    }
    rows.stream().map(ScalingRow::client).distinct().forEach(this::series);
    return svg.toString();
  }

  private void series(Callers.Client client) {
    var points = rows.stream().filter(row -> row.client() == client).toList();
    String colour =
        switch (client) {
          case JAVA -> "#d55e00";
          case GO -> "#0072b2";
          case GRPC -> "#009e73";
        };
    svg.append("<g color='%s' fill='currentColor'>\n".formatted(colour));
    line(points, row -> row.cluster().capacity(), "stroke-width='2'");
    if (hasControl()) {
      line(points, ScalingPlot::linear, "stroke-dasharray='5 4'");
    }
    for (ScalingRow row : points) {
      svg.append(
          "<circle cx='%s' cy='%s' r='3'/>\n"
              .formatted(x(row.cluster().nodes()), y(row.cluster().capacity())));
    }
    ScalingFigures last = points.getLast().cluster();
    text(x(last.nodes()) + 8, y(last.capacity()) + 4, "start", client.toString());
    svg.append("</g>\n");
  }

  private boolean hasControl() {
    return rows.stream().anyMatch(row -> row.control().isPresent());
  }

  private static double linear(ScalingRow row) {
    return row.linearCapacity().orElse(row.cluster().capacity());
  }

  private void line(List<ScalingRow> points, ToDoubleFunction<ScalingRow> capacity, String style) {
    String path =
        points.stream()
            .map(row -> x(row.cluster().nodes()) + "," + y(capacity.applyAsDouble(row)))
            .collect(Collectors.joining(" "));
    svg.append(
        "<polyline points='%s' fill='none' stroke='currentColor' %s/>\n".formatted(path, style));
  }

  private void text(int x, int y, String anchor, String text) {
    svg.append("<text x='%s' y='%s' text-anchor='%s'>%s</text>\n".formatted(x, y, anchor, text));
  }

  private int x(int nodes) {
    return LEFT
        + (RIGHT - LEFT)
            * (nodes - sizes.getFirst())
            / Math.max(1, sizes.getLast() - sizes.getFirst());
  }

  private int y(double capacity) {
    return BOTTOM - (int) Math.round((BOTTOM - TOP) * capacity / (GRID_LINES * gridStep));
  }
}
