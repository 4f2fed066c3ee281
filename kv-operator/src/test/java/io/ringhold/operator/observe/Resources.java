package io.ringhold.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.CustomResource;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.IndexedResourceCache;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.lang.reflect.Proxy;
import java.util.List;

/// What the framework gives to a reconciler, and takes from it.
public final class Resources {
  private Resources() {}

  /// As the API server has it, in the namespace shop.
  public static <R extends HasMetadata> R named(R resource, String name) {
    resource.getMetadata().setNamespace("shop");
    resource.getMetadata().setName(name);
    resource.getMetadata().setUid("the uid of " + name);
    resource.getMetadata().setCreationTimestamp("2026-12-17T07:00:00Z");
    return resource;
  }

  /// It knows the resources of the reconciler's kind, and nothing else.
  @SuppressWarnings("unchecked")
  public static <R extends HasMetadata> Context<R> context(List<R> all) {
    ClassLoader loader = Context.class.getClassLoader();
    Object cache =
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {IndexedResourceCache.class},
            (_, method, arguments) ->
                method.getName().equals("list")
                    ? all.stream()
                    : all.stream()
                        .filter(one -> ResourceID.fromResource(one).equals(arguments[0]))
                        .findAny());
    return (Context<R>)
        Proxy.newProxyInstance(loader, new Class<?>[] {Context.class}, (_, _, _) -> cache);
  }

  /// Writes the new status into the resource, and returns its condition as `STATUS: MESSAGE`.
  public static <S, R extends CustomResource<?, S>> String ready(
      R resource, UpdateControl<R> update) {
    update.getResource().ifPresent(patch -> resource.setStatus(patch.getStatus()));
    JsonNode ready = new ObjectMapper().valueToTree(resource.getStatus()).at("/conditions/0");
    return ready.path("status").asText() + ": " + ready.path("message").asText();
  }
}
