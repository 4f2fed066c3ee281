package io.ringhold.server.edge.admin;

import com.google.common.base.Ascii;
import io.quarkus.runtime.StartupEvent;
import io.ringhold.api.admin.v1.Event;
import io.ringhold.server.membership.RaftIds;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.text.MessageFormat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Keeps the last lines that the node has logged about the cluster. The permission `observe` is
/// enough to read them, so they leave out the parts of the node that handle requests or secrets,
/// and exceptions, which may quote anything.
@Singleton
class RecentLogEvents {
  private static final int KEPT = 200;
  private static final int CHARACTERS_MAX = 500;

  /// The loggers that are recorded. A logger that nobody references may lose its handlers.
  private final List<Logger> sources =
      Stream.of("boot.NodeBoot", "boot.RaftEvents", "available", "disk", "membership", "raft")
          .map(name -> Logger.getLogger("io.ringhold.server." + name))
          .toList();

  private final Deque<Event> events = new ArrayDeque<>();

  void listen(@Observes @Priority(0) StartupEvent beforeTheBoot) {
    var handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            add(line);
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    sources.forEach(source -> source.addHandler(handler));
  }

  synchronized void add(LogRecord line) {
    int level = line.getLevel().intValue();
    if (level < Level.INFO.intValue()) {
      return;
    }
    String text = Ascii.truncate(RaftIds.namingMeta(text(line)), CHARACTERS_MAX, "...");
    if (!events.isEmpty() && events.getLast().getText().equals(text)) {
      events.removeLast(); // what is tried again and again must not push out its cause
    } else if (events.size() == KEPT) {
      events.removeFirst();
    }
    events.add(
        Event.newBuilder()
            .setAtMs(line.getMillis())
            .setSeverity(severity(level))
            .setText(text)
            .build());
  }

  synchronized List<Event> all() {
    return List.copyOf(events);
  }

  private static Event.Severity severity(int level) {
    if (level >= Level.SEVERE.intValue()) {
      return Event.Severity.ERROR;
    }
    return level >= Level.WARNING.intValue() ? Event.Severity.WARNING : Event.Severity.INFO;
  }

  private static String text(LogRecord line) {
    Object[] parameters = line.getParameters();
    if (parameters == null || parameters.length == 0) {
      return line.getMessage();
    }
    var shown =
        Stream.of(parameters).map(one -> one instanceof Throwable ? "see the node's log" : one);
    return new MessageFormat(line.getMessage(), Locale.ROOT).format(shown.toArray());
  }
}
