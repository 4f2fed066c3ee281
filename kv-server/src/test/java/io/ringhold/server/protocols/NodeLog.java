package io.ringhold.server.protocols;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;

/// What the node logs from now on, with its stack traces.
public final class NodeLog extends Handler {
  private static final String AUDIT = "[audit] ";
  private static final Formatter FORMAT = new PatternFormatter("[%c] %s%e");

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  /// @param text the request, or why it was refused
  record Audited(String user, String method, String outcome, String text) {}

  public static NodeLog open() {
    var log = new NodeLog();
    Logger.getLogger("").addHandler(log);
    return log;
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }

  /// The lines of the audit log that contain a text.
  List<Audited> audited(String text) {
    return lines.stream()
        .filter(line -> line.startsWith(AUDIT) && line.contains(text))
        .map(line -> new JsonObject(line.substring(AUDIT.length())))
        .map(line ->
            new Audited(
                line.getString("user"),
                line.getString("method"),
                line.getString("outcome"),
                line.getString("request", line.getString("why"))))
        .toList();
  }

  @Override
  public void publish(LogRecord record) {
    lines.add(FORMAT.format(record));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    Logger.getLogger("").removeHandler(this);
  }
}
