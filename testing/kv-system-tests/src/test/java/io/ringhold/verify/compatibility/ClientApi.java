package io.ringhold.verify.compatibility;

import static java.util.stream.Collectors.joining;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiParameter;
import japicmp.util.ModifierHelper;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What keeps a program from linking or compiling with another jar of a library, says japicmp.
final class ClientApi {
  private ClientApi() {}

  static List<String> breaks(byte[] releasedJar, byte[] todaysJar) {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    // An application that uses RingholdContainer brings its own Testcontainers.
    options
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(
            List.of(Pattern.compile("(org\\.testcontainers|com\\.github\\.dockerjava)\\..*")));
    return new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(releasedJar, "released", "kv-client"),
                new JApiCmpArchive(todaysJar, "today", "kv-client"))
            .stream()
            .flatMap(ClientApi::breaks)
            .toList();
  }

  private static Stream<String> breaks(JApiClass type) {
    String name = type.getFullyQualifiedName();
    return Stream.of(
            breaks(name, type),
            breaks(name, type.getSuperclass()),
            type.getInterfaces().stream().flatMap(parent -> breaks(name, parent)),
            type.getFields().stream().flatMap(field -> breaks(name + "." + field.getName(), field)),
            type.getConstructors().stream().flatMap(made -> breaks(signature(name, made), made)),
            type.getMethods().stream()
                .flatMap(
                    method -> breaks(signature(name + "." + method.getName(), method), method)))
        .flatMap(some -> some);
  }

  private static String signature(String name, JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(JApiParameter::getType)
        .collect(joining(", ", name + "(", ")"));
  }

  private static Stream<String> breaks(String name, JApiCompatibility part) {
    // The comparison also has the members that no application can reach.
    if (part instanceof JApiHasAccessModifier member
        && !ModifierHelper.matchesModifierLevel(member, AccessModifier.PROTECTED)) {
      return Stream.empty();
    }
    return part.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .map(change -> change.getType() + ": " + name);
  }
}
