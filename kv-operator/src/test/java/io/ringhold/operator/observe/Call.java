package io.ringhold.operator.observe;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A request to the API server, in the terms of RBAC.
///
/// @param resource such as `pods` or `pods/eviction`, or the path of a document
/// @param namespace empty for all namespaces, and for kinds that have none
public record Call(String verb, String group, String resource, String namespace) {
  private static final Pattern PATH =
      Pattern.compile(
          "/(?:api|apis/(?<group>[^/]+))/[^/]+(?:/namespaces/(?<namespace>[^/]+))?/(?<kinds>[^/]+)(?<name>/[^/]*)?(?<part>/[^/]+)?");

  static Call of(String method, URI uri) {
    Matcher path = PATH.matcher(uri.getPath());
    boolean isResource = path.matches();
    boolean many = isResource && path.group("name") == null;
    boolean watch = Objects.toString(uri.getQuery(), "").contains("watch=true");
    String verb =
        switch (method) {
          case "GET" -> watch ? "watch" : many ? "list" : "get";
          case "POST" -> "create";
          case "PUT" -> "update";
          case "PATCH" -> "patch";
          case "DELETE" -> many ? "deletecollection" : "delete";
          default -> method;
        };
    return isResource
        ? new Call(
            verb,
            Objects.toString(path.group("group"), ""),
            path.group("kinds") + Objects.toString(path.group("part"), ""),
            Objects.toString(path.group("namespace"), ""))
        : new Call(verb, "", uri.getPath(), "");
  }

  public boolean isWrite() {
    return !verb.matches("get|list|watch");
  }

  /// Such as `list pods`.
  public String what() {
    return verb + " " + resource;
  }
}
