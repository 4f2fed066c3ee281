import module java.base;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;

static final Pattern NOTICE =
    Pattern.compile("(?i)(?!.*\\.class$).*(licen[sc]e|notice|copying)([^/]*|s?/[^/]+)");

/// `java Licenses.java BOM.xml RELEASE` writes `RELEASE/licenses`: the licences of each library of
/// the release, their texts, and the notices in its jar. It fails for a library that the SBOM does
/// not have, or has without a licence.
void main(String[] arguments) throws Exception {
  var bom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(arguments[0]));
  Path release = Path.of(arguments[1]);
  Path out = Files.createDirectories(release.resolve("licenses"));
  List<Library> known = all(bom.getDocumentElement(), "component").map(Library::of).toList();
  var lines = new TreeSet<String>();
  for (Path jar : jars(release)) {
    Library library =
        known.stream()
            .filter(each -> each.isIn(jar) && !each.licenses().isEmpty())
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the SBOM has no licence for " + jar));
    if (library.group().equals("io.ringhold")) {
      continue;
    }
    var names = new StringJoiner("; ");
    for (Element license : library.licenses()) {
      String name = text(license, "id") + text(license, "name");
      byte[] terms = Base64.getMimeDecoder().decode(text(license, "text"));
      if (terms.length > 0) {
        Files.write(out.resolve(name + ".txt"), terms);
      }
      names.add(terms.length > 0 ? name : (name + " " + text(license, "url")).strip());
    }
    lines.add(String.join("\t", library.id(), names.toString(), library.source()));
    copyNotices(jar, out.resolve("notices").resolve(library.id() + ".txt"));
  }
  Files.writeString(
      out.resolve("libraries.tsv"), "library\tlicences\tsource\n" + String.join("\n", lines) + "\n");
}

record Library(String group, String file, List<Element> licenses, String source) {
  static Library of(Element component) {
    return new Library(
        text(component, "group"),
        text(component, "name") + "-" + text(component, "version"),
        all(component, "license").toList(),
        all(component, "reference")
            .filter(reference -> reference.getAttribute("type").equals("vcs"))
            .map(reference -> text(reference, "url"))
            .findFirst()
            .orElse(""));
  }

  String id() {
    return group + "." + file;
  }

  /// Quarkus puts the group before the name of a jar. A classifier may follow the version.
  boolean isIn(Path jar) {
    String name = jar.getFileName().toString().replace(".jar", "-");
    return name.startsWith(file + "-") || name.startsWith(id() + "-");
  }
}

static List<Path> jars(Path release) throws IOException {
  try (var cli = Files.walk(release.resolve("lib/kv-cli/lib"));
      var server = Files.walk(release.resolve("lib/kv-server/lib"))) {
    return Stream.concat(cli, server).filter(Files::isRegularFile).sorted().toList();
  }
}

static void copyNotices(Path jar, Path to) throws IOException {
  var notices = new ByteArrayOutputStream();
  try (var zip = new ZipFile(jar.toFile())) {
    for (ZipEntry entry : Collections.list(zip.entries())) {
      if (NOTICE.matcher(entry.getName()).matches()) {
        notices.write(("\n==> " + entry.getName() + "\n").getBytes(StandardCharsets.UTF_8));
        zip.getInputStream(entry).transferTo(notices);
      }
    }
  }
  if (notices.size() > 0) {
    Files.createDirectories(to.getParent());
    Files.write(to, notices.toByteArray());
  }
}

static Stream<Element> all(Element parent, String tag) {
  var found = parent.getElementsByTagName(tag);
  return IntStream.range(0, found.getLength()).mapToObj(index -> (Element) found.item(index));
}

static String text(Element parent, String tag) {
  return all(parent, tag).map(Element::getTextContent).findFirst().orElse("");
}
