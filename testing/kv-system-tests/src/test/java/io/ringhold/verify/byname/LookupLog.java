package io.ringhold.verify.byname;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.UncheckedIOException;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Inside an observed JVM: appends each [Need] to a file at once, as the JVM may be killed.
public final class LookupLog {
  static final String FILE = "lookups.file";

  /// Parts of the JDK that look up for their caller. The builder finds atomic field updaters
  /// itself.
  private static final Pattern BETWEEN =
      Pattern.compile(
          """
          java.lang.(Class|ClassLoader|System|foreign.Linker)
          | java.lang.reflect.Field | java.lang.invoke.MethodHandles.Lookup
          | java.util.ServiceLoader.* | java.util.stream..*
          """,
          Pattern.COMMENTS);

  /// A library that is not named here is watched.
  private static final Pattern NOT_WATCHED =
      Pattern.compile(
          """
          # The builder has the metadata of the JDK.
          (java|javax|jdk|sun|com.sun)[.] | .*[.][$]Proxy
          # Extensions of Quarkus register or replace these lookups, or make them during the build.
          | (io.(quarkus|smallrye|vertx|netty|grpc|micrometer)|jakarta)[.]
          | org.(jboss|wildfly|slf4j|eclipse|HdrHistogram|crac)[.]
          | .*_(Bean|ClientProxy|Observer)
          # Only looks for handlers that it may skip, and calls them if it finds nothing.
          | .*ChannelHandlerMask
          """,
          Pattern.COMMENTS);

  private static final Set<String> WRITTEN = ConcurrentHashMap.newKeySet();
  private static final ThreadLocal<String> BUSY = new ThreadLocal<>();

  private LookupLog() {}

  static boolean isWatched(String caller) {
    return !NOT_WATCHED.matcher(caller).lookingAt();
  }

  public static void reached(Object what, String kind) {
    // Walking the stack uses reflection itself.
    if (what == null || BUSY.get() != null) {
      return;
    }
    BUSY.set(kind);
    try {
      String caller = StackWalker.getInstance().walk(LookupLog::caller);
      if (what instanceof ObjectStreamClass form) {
        write(kind, form.forClass().getTypeName(), "", caller);
      } else if (isWatched(caller)) {
        describe(what, kind, caller);
      }
    } finally {
      BUSY.remove();
    }
  }

  private static String caller(Stream<StackFrame> frames) {
    return frames
        .skip(1)
        // Not all of Proxy: what it looks up itself comes with a registered proxy.
        .filter(frame -> !frame.getMethodName().equals("newProxyInstance"))
        .map(StackFrame::getClassName)
        .filter(name -> !BETWEEN.matcher(name).matches())
        .findFirst()
        .orElse("java.");
  }

  private static void describe(Object what, String kind, String caller) {
    switch (kind) {
      case "type" -> write(kind, ((Class<?>) what).getTypeName(), "", caller);
      case "member" -> {
        var member = (Member) what;
        if (Proxy.isProxyClass(member.getDeclaringClass())) {
          return;
        }
        write(
            // Behind method handles, one class stands for both.
            member.toString().contains("(") ? "methods" : "fields",
            member.getDeclaringClass().getName(),
            member instanceof Constructor ? "<init>" : member.getName(),
            caller);
      }
      case "proxy" -> {
        var names = Stream.of(what.getClass().getInterfaces()).map(Class::getName);
        write(kind, names.collect(joining(",")), "", caller);
      }
      case "resource" -> {
        if (Thread.currentThread().getContextClassLoader().getResource((String) what) != null) {
          write(kind, (String) what, "", caller);
        }
      }
      default -> write(kind, caller, "", caller);
    }
  }

  static void write(String kind, String name, String member, String caller) {
    String line = String.join("\t", kind, name, member, caller).concat("\n");
    if (WRITTEN.add(line)) {
      // Not a channel: an interrupt would close it.
      try (var file = new FileOutputStream(System.getProperty(FILE), true)) {
        file.write(line.getBytes(UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
