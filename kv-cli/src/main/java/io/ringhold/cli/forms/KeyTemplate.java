package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a key from a row for `kv load --key`: `id`, `user/{id}`, or with a tag `{{{id}}}/name`.
///
/// @param literals what is before, between and behind the columns
record KeyTemplate(List<String> literals, List<String> columns) {
  private static final Pattern PART = Pattern.compile("\\{\\{|}}|\\{([^{}]+)}|[^{}]+|[{}]");

  interface Columns {
    byte[] get(String name) throws MalformedException;
  }

  static KeyTemplate of(String template) {
    var literals = new ArrayList<String>();
    var columns = new ArrayList<String>();
    var literal = new StringBuilder();
    Matcher part = PART.matcher(template.contains("{") ? template : "{" + template + "}");
    while (part.find()) {
      switch (part.group()) {
        case "{", "}" -> throw wrong(template, "has a brace without a partner or a name");
        case "{{", "}}" -> literal.append(part.group().charAt(0));
        case String text when part.group(1) == null -> literal.append(text);
        default -> {
          columns.add(part.group(1).strip());
          literals.add(literal.toString());
          literal.setLength(0);
        }
      }
    }
    if (columns.isEmpty()) {
      throw wrong(template, "names no column");
    }
    literals.add(literal.toString());
    return new KeyTemplate(literals, columns);
  }

  private static Failure wrong(String template, String why) {
    return Failure.usage(
        "--key '%s' %s; write a column as {id}, and the braces of a tag as {{ and }}"
            .formatted(template, why));
  }

  boolean usesOnlyKey() {
    return columns.stream().allMatch("key"::equalsIgnoreCase);
  }

  byte[] fill(Columns row) throws MalformedException {
    var key = new ByteArrayOutputStream();
    for (int i = 0; i < columns.size(); i++) {
      byte[] part = row.get(columns.get(i));
      if (part.length == 0) {
        throw new MalformedException(
            Names.quoted(columns.get(i)) + " is empty, so there is no key");
      }
      key.writeBytes(Utf8.bytes(literals.get(i)));
      key.writeBytes(part);
    }
    key.writeBytes(Utf8.bytes(literals.getLast()));
    return key.toByteArray();
  }
}
