package io.ringhold.cli.backup;

import io.ringhold.backup.RestoreEffects;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats what a restore would change, or has changed.
final class EffectsForm {
  private EffectsForm() {}

  /// Returns the count and the first keys of each effect, by its name.
  static Json.Struct json(RestoreEffects effects) {
    Json.Struct all = Json.object();
    for (Effect effect : Effect.values()) {
      Json first =
          Json.array(
              effects.first(effect),
              one -> RecordForm.of(one.key().array()).with("keyspace", one.keyspace()));
      all =
          all.with(
              effect.name().toLowerCase(Locale.ROOT),
              Json.object().with("keys", effects.count(effect)).with("first", first));
    }
    return all;
  }

  /// Returns the lines of a preview.
  ///
  /// @param verb `will` or `would`
  static List<String> lines(RestoreEffects effects, String verb) {
    List<String> lines = new ArrayList<>();
    if (effects.writes() == 0) {
      lines.add(verb + " change no key");
    }
    for (Effect effect : Effect.values()) {
      long count = effects.count(effect);
      if (count == 0) {
        continue;
      }
      String keys = Units.count(count) + (count == 1 ? " key" : " keys");
      lines.add(verb + " " + phrase(effect).formatted(keys));
      if (effect != Effect.UNCHANGED) {
        List<RestoreEffects.Key> first = effects.first(effect);
        first.forEach(
            one -> lines.add("  " + one.keyspace() + ": " + Utf8.visible(one.key().array())));
        if (count > first.size()) {
          lines.add("  ...");
        }
      }
    }
    return lines;
  }

  private static String phrase(Effect effect) {
    return switch (effect) {
      case CREATE -> "put back %s:";
      case OVERWRITE -> "overwrite %s with the earlier value:";
      case DELETE -> "delete %s:";
      case UNCHANGED -> "find nothing to change in %s";
      case CHANGED_SINCE -> "leave %s that changed since:";
      case LEASED -> "leave %s with a lease:";
      case TRANSACTION -> "leave %s whose transaction cannot be taken back whole:";
      case SPLIT -> "take back %s without the rest of their transaction:";
    };
  }

  static String summary(RestoreEffects effects) {
    return "put back: %s, overwritten: %s, deleted: %s, left because they changed since: %s"
        .formatted(
            Units.count(effects.count(Effect.CREATE)),
            Units.count(effects.count(Effect.OVERWRITE)),
            Units.count(effects.count(Effect.DELETE)),
            Units.count(effects.count(Effect.CHANGED_SINCE)));
  }
}
