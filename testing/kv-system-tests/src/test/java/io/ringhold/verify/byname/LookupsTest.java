package io.ringhold.verify.byname;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A negative control of NativeMetadataIT. The agent changes private methods of the JDK, and would
/// be blind if they were renamed.
class LookupsTest {
  public static final class Program {
    public static void main(String[] unused) throws Exception {
      ClassLoader loader = Program.class.getClassLoader();
      Class.forName("java.util.Stack");
      loader.loadClass("java.util.Timer");
      var _ = Object.class.getConstructors()[0].newInstance();
      var _ = Integer.class.getField("SIZE");
      var _ = Long.class.getMethod("byteValue");
      MethodHandles.lookup().findVirtual(BitSet.class, "size", MethodType.methodType(int.class));
      Object proxy =
          Proxy.newProxyInstance(loader, new Class<?>[] {Runnable.class}, (_, _, _) -> null);
      Runnable.class.getMethods()[0].invoke(proxy);
      new ObjectOutputStream(OutputStream.nullOutputStream()).writeObject(new UUID(1, 2));
      var _ = loader.getResourceAsStream("junit-platform.properties");
      var _ = Program.class.getResourceAsStream("Need.class");
      var _ = loader.getResource("absent");
      var _ = Linker.nativeLinker();
    }
  }

  @Test
  void eachKindOfLookupIsMissingUntilItIsRegistered(@TempDir Path directory) throws Exception {
    var lookups = new Lookups(directory);
    var command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(lookups.options());
    command.addAll(List.of("-cp", "target/test-classes", Program.class.getName()));
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = program.inputReader().readAllAsString();
    assertThat(program.waitFor()).as(output).isZero();

    var seen = lookups.seen();
    assertThat(Metadata.parse("{}").missing(seen))
        .map(line -> line.replace(", for " + Program.class.getName(), ""))
        .containsExactly(
            "FIELDS java.lang.Integer SIZE",
            "FOREIGN " + Program.class.getName(),
            "METHODS java.lang.Long byteValue",
            "METHODS java.lang.Object <init>",
            "METHODS java.lang.Runnable run",
            "METHODS java.util.BitSet size",
            "PROXY java.lang.Runnable",
            "RESOURCE io/ringhold/verify/byname/Need.class",
            "RESOURCE junit-platform.properties",
            "SERIALIZABLE java.util.UUID, for java.io.ObjectStreamClass",
            "TYPE java.lang.Integer",
            "TYPE java.lang.Long",
            "TYPE java.lang.Object",
            "TYPE java.lang.Runnable",
            "TYPE java.util.Stack",
            "TYPE java.util.Timer");
    assertThat(Metadata.parse(new Metadata(seen.keySet()).text()).missing(seen))
        .singleElement()
        .asString()
        .startsWith("FOREIGN");
  }
}
