package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Keeps Argo CD from deleting what it has not made. It can track objects by the label
/// [ResourceNames#INSTANCE], and then counts claims and pods as its own while their stateful set is
/// gone.
public final class ArgoCd {
  public static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

  public static final List<String> FOR_CLAIMS = List.of("Prune=false", "Delete=false");

  /// The sync options that keep Argo CD from pruning a pod. It may still go with its Application.
  public static final List<String> FOR_PODS = List.of("Prune=false");

  private ArgoCd() {}

  /// Whether Argo CD could delete this volume claim of the operator, as it lacks a sync option.
  public static boolean mayDelete(HasMetadata claim) {
    Map<String, String> labels = requireNonNullElse(claim.getMetadata().getLabels(), Map.of());
    return ResourceNames.OPERATOR.equals(labels.get(ResourceNames.MANAGED_BY))
        && !missing(claim, FOR_CLAIMS).isEmpty();
  }

  /// Returns the object's sync options, comma-separated, plus those of `wanted` that it lacks.
  public static String syncOptions(HasMetadata object, List<String> wanted) {
    List<String> all = new ArrayList<>(options(object));
    all.addAll(missing(object, wanted));
    return String.join(",", all);
  }

  private static List<String> missing(HasMetadata object, List<String> wanted) {
    List<String> set = options(object).stream().map(ArgoCd::name).toList();
    return wanted.stream().filter(option -> !set.contains(name(option))).toList();
  }

  private static String name(String option) {
    return option.split("=", 2)[0];
  }

  private static List<String> options(HasMetadata object) {
    Map<String, String> annotations =
        requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
    return Stream.of(annotations.getOrDefault(SYNC_OPTIONS, "").split(","))
        .map(String::strip)
        .filter(option -> !option.isEmpty())
        .toList();
  }
}
