package io.ringhold.bench;

import io.ringhold.tooling.launch.Ports;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A cluster of RheaKV, the key-value store that comes with the Raft library JRaft. Its client has
/// a class loader of its own, because it needs older libraries than Ringhold. `testing/kv-bench/bench`
/// fetches them, and compiles what is in `testing/kv-bench/rheakv`.
final class RheaKvCluster {
  private static final String PACKAGE = "io.ringhold.bench.rheakv.";

  private RheaKvCluster() {}

  static Subject start(Path home, Servers servers) throws IOException, InterruptedException {
    List<Path> classPath = classPath(home.resolve("testing/kv-bench/rheakv/target"));
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < RingholdCluster.NODES; i++) {
      addresses.add("127.0.0.1:" + Ports.any());
    }
    String all = String.join(",", addresses);
    List<Long> pids = new ArrayList<>();
    for (String address : addresses) {
      Path directory =
          Files.createDirectories(servers.directory().resolve("rheakv-" + pids.size()));
      var process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx1g",
                  "--add-opens=java.base/java.lang=ALL-UNNAMED",
                  "--add-opens=java.base/java.util=ALL-UNNAMED",
                  "-cp",
                  classPath.stream().map(Path::toString).collect(Collectors.joining(":")),
                  PACKAGE + "Node",
                  address,
                  all,
                  directory.toString())
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("log").toFile())
              .start();
      servers.add(process.toHandle());
      pids.add(process.pid());
    }
    var store = client(classPath, all);
    Servers.awaitWrites("RheaKV", store);
    return new Subject("rheakv", store, pids);
  }

  private static List<Path> classPath(Path target) throws IOException {
    try (var jars = Files.list(target.resolve("lib"))) {
      return Stream.concat(Stream.of(target.resolve("classes")), jars).toList();
    }
  }

  private static Store client(List<Path> classPath, String nodes) throws IOException {
    try {
      var own = new URLClassLoader(urls(classPath), ClassLoader.getPlatformClassLoader());
      var client =
          own.loadClass(PACKAGE + "Client").getConstructor(String.class).newInstance(nodes);
      return (Store)
          Proxy.newProxyInstance(
              Store.class.getClassLoader(),
              new Class<?>[] {Store.class},
              (_, method, arguments) -> {
                try {
                  return client
                      .getClass()
                      .getMethod(method.getName(), method.getParameterTypes())
                      .invoke(client, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    } catch (ReflectiveOperationException e) {
      throw new IOException("the client of RheaKV did not start: " + e, e);
    }
  }

  private static URL[] urls(List<Path> classPath) throws MalformedURLException {
    URL[] urls = new URL[classPath.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = classPath.get(i).toUri().toURL();
    }
    return urls;
  }
}
