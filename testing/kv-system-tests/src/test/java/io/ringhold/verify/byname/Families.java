package io.ringhold.verify.byname;

import io.ringhold.verify.byname.Need.Kind;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Chance decides which message Ratis prints, which exception it sends to a peer, and which method
/// of a proxy it calls. So all of them count as needed, whatever one run has seen.
public final class Families {
  private static final String RATIS_PROTOBUF = "org.apache.ratis.thirdparty.com.google.protobuf.";
  private static final Pattern RATIS_MESSAGES =
      Pattern.compile(
          "org.apache.ratis.(proto.RaftProtos|.*protobuf.(DescriptorProtos|JavaFeaturesProto))[$].*");
  private static final Pattern EXCEPTIONS =
      Pattern.compile(
          """
          ( io.ringhold.(server|storage)..* | org.apache.ratis.(?!thirdparty).*
          | org.apache.ratis.thirdparty.(io.grpc|com.google.protobuf).\\w*
          | java.(io|lang|lang.reflect|net|nio.channels|nio.file|util|util.concurrent)[.]\\w* ) Exception
          """,
          Pattern.COMMENTS);
  private static final Pattern INDEXED = Pattern.compile("(io.ringhold.api|com.google.protobuf).*");

  private final Map<Need, String> needs = new HashMap<>();
  private final ClassLoader server;

  private Families(ClassLoader server) {
    this.server = server;
  }

  /// All that our metadata must have, each with its reason.
  ///
  /// @param app the packaged server
  public static Map<Need, String> complete(Map<Need, String> seen, Path app) throws Exception {
    var jars = new ArrayList<URL>();
    var names = new ArrayList<>(classes(Path.of(URI.create("jrt:/java.base"))));
    try (var files = Files.walk(app)) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        jars.add(jar.toUri().toURL());
        if (jar.getFileName().toString().matches(".*(ratis|kv)-.*")) {
          try (var zip = FileSystems.newFileSystem(jar)) {
            names.addAll(classes(zip.getPath("/")));
          }
        }
      }
    }
    try (var server =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var families = new Families(server);
      for (String name : names) {
        families.addIfMember(name);
      }
      for (var need : seen.entrySet()) {
        families.addSeen(need.getKey(), need.getValue());
      }
      // The lists of suppressed exceptions.
      families.addSent(ArrayList.class);
      families.addSent(Collections.emptyList().getClass());
      // Stands in for a message inside an exception.
      families.addSent(server.loadClass(RATIS_PROTOBUF + "GeneratedMessageLite$SerializedForm"));
      for (String detail : List.of("com.google.rpc.ErrorInfo", "com.google.rpc.RetryInfo")) {
        families.needs.put(new Need(Kind.METHODS, detail, Need.ALL), "a refusal by a peer");
      }
      families.addLogWriter();
      return families.needs;
    }
  }

  /// For a replica that closes while its node runs on. In a short run none has to.
  private void addLogWriter() {
    String log = "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog";
    List.of(
            new Need(Kind.FIELDS, log, "fileLogWorker"),
            new Need(Kind.METHODS, log + "Worker", "purge"),
            new Need(Kind.METHODS, log + "Cache$TruncationSegments", Need.CONSTRUCTOR))
        .forEach(need -> needs.put(need, "LogWriterWaker"));
    String server = "org.apache.ratis.server.impl.";
    List.of(
            new Need(Kind.FIELDS, server + "RaftServerImpl", "transactionManager"),
            new Need(Kind.FIELDS, server + "TransactionManager", "contexts"),
            new Need(Kind.FIELDS, log, "cache"),
            new Need(Kind.METHODS, log, "checkAndEvictCache"),
            new Need(Kind.METHODS, log + "Cache", "getCachedSegmentNum"),
            new Need(Kind.METHODS, log + "Cache", "getLastIndexInClosedSegments"),
            new Need(Kind.FIELDS, log + "Worker", "safeCacheEvictIndex"))
        .forEach(need -> needs.put(need, "LogCacheEvictor"));
    needs.put(
        new Need(Kind.METHODS, server + "ServerState", "setRaftConf"), "TruncatedVotersRepair");
    List.of(
            new Need(Kind.FIELDS, server + "RaftServerImpl", "state"),
            new Need(Kind.FIELDS, server + "ServerState", "stateMachineUpdater"),
            new Need(Kind.FIELDS, server + "StateMachineUpdater", "stopIndex"))
        .forEach(need -> needs.put(need, "ApplyStopper"));
    needs.put(
        new Need(Kind.METHODS, server + "RaftServerImpl", "changeToCandidate"), "PreVoteStarter");
  }

  private static List<String> classes(Path root) throws IOException {
    try (var files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(file -> file.endsWith(".class"))
          .map(file -> file.replace(".class", "").replace('/', '.'))
          .toList();
    }
  }

  private void addIfMember(String name) throws ClassNotFoundException {
    if (RATIS_MESSAGES.matcher(name).matches() && isGenerated(name)) {
      needs.put(new Need(Kind.METHODS, name, Need.ALL), "printing a message");
    } else if (EXCEPTIONS.matcher(name).matches()) {
      Class<?> type = server.loadClass(name);
      if (!name.startsWith("java.") || Modifier.isPublic(type.getModifiers())) {
        needs.put(new Need(Kind.METHODS, name, Need.CONSTRUCTOR), "an exception from a peer");
        addSent(type);
      }
    }
  }

  private void addSeen(Need need, String caller) throws ClassNotFoundException {
    // Quarkus registers these, and tools/native checks that it does.
    if (need.kind() != Kind.RESOURCE
        && INDEXED.matcher(need.name()).matches()
        && isGenerated(need.name())) {
      return;
    }
    needs.put(need, caller);
    if (need.kind() == Kind.PROXY) {
      addProxied(Object.class);
      for (String name : need.name().split(",", -1)) {
        addProxied(server.loadClass(name));
      }
    }
  }

  /// Whether it is a message of protobuf, a builder or an enum.
  private boolean isGenerated(String name) throws ClassNotFoundException {
    Class<?> type = server.loadClass(name);
    return type.getSuperclass() instanceof Class<?> parent
        && (parent.getName().contains(".GeneratedMessage")
            || List.of(type.getInterfaces()).toString().contains("ProtocolMessageEnum"));
  }

  private void addProxied(Class<?> type) {
    var methods =
        type == Object.class ? List.of("equals", "hashCode", "toString") : List.of(Need.ALL);
    methods.forEach(name -> needs.put(new Need(Kind.METHODS, type.getName(), name), "a proxy"));
    List.of(type.getInterfaces()).forEach(this::addProxied);
  }

  private void addSent(Class<?> type) {
    if (type != null
        && ObjectStreamClass.lookup(type) instanceof ObjectStreamClass form
        && needs.put(new Need(Kind.SERIALIZABLE, type.getTypeName()), "a sent exception") == null) {
      if (RATIS_MESSAGES.matcher(type.getName()).matches() && !type.isEnum()) {
        needs.put(new Need(Kind.FIELDS, type.getName(), "DEFAULT_INSTANCE"), "a sent exception");
      }
      addSent(type.isArray() ? type.componentType() : type.getSuperclass());
      for (ObjectStreamField field : form.getFields()) {
        addSent(field.getType());
      }
    }
  }
}
