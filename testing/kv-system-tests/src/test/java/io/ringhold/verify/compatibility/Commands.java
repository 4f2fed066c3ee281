package io.ringhold.verify.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.KvException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// `kv`, `kv verify` and the settings of a node as [Lines]. By reflection, because this also runs
/// on released classes.
final class Commands {
  private static final String CLI = "io.ringhold.cli.Cli";
  private static final String VERIFY = "io.ringhold.verify.run.VerifyCommand";
  private static final Pattern JSON_FIELD =
      Pattern.compile("\\.with\\(\\s*\"(?!RINGHOLD_)(\\w+)\",");
  private static final Pattern VARIABLE = Pattern.compile("\"(RINGHOLD_[A-Z_]+)\"");
  private static final Pattern SETTING = Pattern.compile("(?m)^  \\S+ (\\w+)\\(\\);$");

  private Commands() {}

  /// @param checkout whose classes are on the class path
  static SortedSet<String> of(Path checkout) throws IOException, ReflectiveOperationException {
    Object cli = create(CLI);
    // Most commands are added only when they are needed.
    cli.getClass().getMethod("run", String[].class).invoke(cli, (Object) new String[] {"--help"});
    Field commands = cli.getClass().getDeclaredField("commands");
    commands.setAccessible(true);

    SortedSet<String> lines = lines("kv", ((CommandLine) commands.get(cli)).getCommandSpec());
    lines.addAll(lines("kv verify", new CommandLine(create(VERIFY)).getCommandSpec()));
    lines.addAll(exitCodes());
    lines.addAll(names("JSON field of kv verify", JSON_FIELD, checkout, "verify"));
    for (String part : List.of("cli", "tooling")) {
      lines.addAll(names("JSON field of kv", JSON_FIELD, checkout, part));
      lines.addAll(names("variable of kv", VARIABLE, checkout, part));
    }
    lines.addAll(names("variable of kv", VARIABLE, checkout, "client"));
    lines.addAll(names("setting of a node", SETTING, checkout, "server/boot/ServerConfig.java"));
    // Earlier releases have the file here.
    lines.addAll(names("setting of a node", SETTING, checkout, "server/ServerConfig.java"));
    return lines;
  }

  /// Its package differs between releases.
  private static Class<?> console() throws ClassNotFoundException {
    return Class.forName(CLI).getConstructors()[0].getParameterTypes()[0];
  }

  private static Object create(String type) throws ReflectiveOperationException {
    var constructor = Class.forName(type).getDeclaredConstructor(console());
    constructor.setAccessible(true);
    Constructor<?> console = console().getConstructors()[0];
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    return constructor.newInstance(
        console.newInstance(
            InputStream.nullInputStream(),
            nowhere,
            nowhere,
            false,
            false,
            "kv",
            Path.of("."),
            Map.of()));
  }

  static SortedSet<String> lines(String name, CommandSpec command) {
    SortedSet<String> lines = new TreeSet<>(List.of(name));
    for (var option : command.options()) {
      for (String spelling : option.names()) {
        if (option.arity().min() == 0) {
          lines.add(name + " " + spelling);
        }
        if (option.arity().max() > 0) {
          values(lines, name, spelling, option);
        }
      }
    }
    for (var parameter : command.positionalParameters()) {
      values(lines, name, "argument " + parameter.index().min(), parameter);
    }
    // Each alias is a key of its own.
    command
        .subcommands()
        .forEach((word, sub) -> lines.addAll(lines(name + " " + word, sub.getCommandSpec())));
    return lines;
  }

  private static void values(SortedSet<String> lines, String command, String name, ArgSpec spec) {
    String start = command + " " + name;
    lines.add(start + " VALUE");
    if (spec.isMultiValue()) {
      lines.add(start + " VALUE...");
    }
    if (spec.completionCandidates() != null) {
      spec.completionCandidates().forEach(value -> lines.add(start + " " + value));
    }
    if (spec.required() && spec.group() == null) {
      lines.add(command + Lines.REQUIRES + name);
    }
  }

  private static SortedSet<String> exitCodes() throws ReflectiveOperationException {
    SortedSet<String> lines = new TreeSet<>();
    Class<?> codes = Class.forName(console().getPackageName() + ".ExitCode");
    Method ofKind = codes.getMethod("of", KvException.Kind.class);
    for (Field code : codes.getFields()) {
      lines.add("exit code %s = %s".formatted(code.getName(), code.get(null)));
    }
    for (KvException.Kind kind : KvException.Kind.values()) {
      lines.add("exit code of the failure %s = %s".formatted(kind, ofKind.invoke(null, kind)));
    }
    for (Method method : Class.forName(VERIFY).getDeclaredMethods()) {
      if (method.getName().equals("exitCode")) {
        method.setAccessible(true);
        for (Object verdict : method.getParameterTypes()[0].getEnumConstants()) {
          lines.add(
              "exit code of the verdict %s = %s".formatted(verdict, method.invoke(null, verdict)));
        }
      }
    }
    return lines;
  }

  /// Names that only the sources list. Which command uses which is left to its own tests.
  ///
  /// @param path of a file or a directory, in whichever module
  private static SortedSet<String> names(String kind, Pattern name, Path checkout, String path)
      throws IOException {
    SortedSet<String> lines = new TreeSet<>();
    try (var modules =
        Files.find(checkout, 2, (file, _) -> file.toFile().getName().startsWith("kv-"))) {
      for (Path module : modules.toList()) {
        Path sources = module.resolve("src/main/java/io/ringhold").resolve(path);
        if (Files.exists(sources)) {
          try (var files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
              name.matcher(Files.readString(file))
                  .results()
                  .forEach(found -> lines.add(kind + ": " + found.group(1)));
            }
          }
        }
      }
    }
    return lines;
  }
}
