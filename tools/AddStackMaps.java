import module java.base;

/// `java -cp JAR AddStackMaps.java JAR` rewrites the classes of a jar in the format of Java 7.
///
/// picocli is compiled for Java 5. Its classes have no stack maps, so the JVM keeps them out of its
/// AOT cache, and parses and verifies them at each start of `kv`.
void main(String[] arguments) throws IOException {
  var format = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
  ClassTransform upgrade =
      ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
          .andThen(ClassTransform.endHandler(out -> out.withVersion(ClassFile.JAVA_7_VERSION, 0)));
  try (var jar = FileSystems.newFileSystem(Path.of(arguments[0]));
      var files = Files.walk(jar.getPath("/"))) {
    for (Path file : files.filter(file -> file.toString().endsWith(".class")).toList()) {
      ClassModel old = format.parse(file);
      if (old.majorVersion() < ClassFile.JAVA_7_VERSION) {
        Files.write(file, format.transformClass(old, upgrade));
      }
    }
  }
}
