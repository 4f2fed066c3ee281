package io.ringhold.verify.byname;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// What other JVMs reach by name.
public record Lookups(Path directory) {
  /// Packs the agent, and returns the options of a JVM that is to be observed.
  public List<String> options() throws IOException {
    Path agent = directory.resolve("agent.jar");
    var manifest = new Manifest();
    Map.of(
            "Manifest-Version", "1.0",
            "Premain-Class", LookupAgent.class.getName(),
            "Can-Retransform-Classes", "true",
            "Boot-Class-Path", "agent.jar")
        .forEach(manifest.getMainAttributes()::putValue);
    try (var jar = new JarOutputStream(Files.newOutputStream(agent), manifest)) {
      for (Class<?> host : List.of(LookupAgent.class, LookupLog.class)) {
        for (Class<?> type : host.getNestMembers()) {
          String file = type.getName().replace('.', '/') + ".class";
          jar.putNextEntry(new JarEntry(file));
          try (var bytes = type.getResourceAsStream("/" + file)) {
            bytes.transferTo(jar);
          }
        }
      }
    }
    return List.of("-javaagent:" + agent, "-D" + LookupLog.FILE + "=" + log());
  }

  /// Each with a class that has asked for it.
  public Map<Need, String> seen() throws IOException {
    var seen = new HashMap<Need, String>();
    for (String line : Files.readAllLines(log())) {
      String[] words = line.split("\t", -1);
      var kind = Need.Kind.valueOf(words[0].toUpperCase(Locale.ROOT));
      seen.put(new Need(kind, words[1], words[2]), words[3]);
    }
    return seen;
  }

  private Path log() {
    return directory.resolve("lookups.tsv");
  }
}
