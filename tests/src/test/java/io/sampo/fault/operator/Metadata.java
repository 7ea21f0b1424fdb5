package io.sampo.fault.operator;

import io.sampo.harness.Layout;
import io.sampo.harness.Violation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The cluster's metadata as one peer's API shows it, by the name of each part. */
record Metadata(Map<String, Object> parts) {
  static final String KEYS = "/cluster/metadata/keys";

  /** Describes a part in which the machines differ, or which one of them cannot show. */
  static Optional<String> differenceAmong(List<Machine> machines) {
    try {
      var first = of(machines.getFirst());
      for (var other : machines.subList(1, machines.size())) {
        var difference = first.differenceFrom(of(other));
        if (difference.isPresent()) {
          return difference.map(
              text -> "%s and %s differ in %s".formatted(machines.getFirst(), other, text));
        }
      }
      return Optional.empty();
    } catch (Violation unreadable) {
      return Optional.of(unreadable.toString());
    }
  }

  private Optional<String> differenceFrom(Metadata other) {
    var names = new TreeSet<>(parts.keySet());
    names.addAll(other.parts.keySet());
    return names.stream()
        .filter(name -> !Objects.equals(parts.get(name), other.parts.get(name)))
        .map(name -> "%s: %s and %s".formatted(name, parts.get(name), other.parts.get(name)))
        .findFirst();
  }

  private static Metadata of(Machine asked) {
    var parts = new TreeMap<String, Object>();
    parts.put("the members", asked.read("/cluster").path("peers"));
    parts.put("the aliases", sorted(asked.read("/aliases").path("aliases").valueStream()));
    for (var key : asked.read(KEYS)) {
      parts.put("the key " + key, asked.read(KEYS + "/" + key.asText()));
    }
    for (var name : asked.read("/collections").findValuesAsText("name")) {
      var path = "/collections/" + name;
      var info = asked.read(path);
      parts.put("the configuration of " + name, info.path("config"));
      parts.put("the creation of " + name, info.path("created_at"));
      info.path("payload_schema")
          .forEachEntry((field, index) ->
              parts.put("the index %s of %s".formatted(field, name), index.path("data_type")));
      parts.put(
          "the replicas of " + name,
          sorted(Layout.of(asked.read(Layout.path(name))).replicas().stream()));
      if (info.at("/config/params/sharding_method").asText().equals("custom")) {
        parts.put(
            "the shard keys of " + name,
            sorted(asked.read(path + "/shards").path("shard_keys").valueStream()));
      }
    }
    return new Metadata(parts);
  }

  private static List<?> sorted(Stream<?> items) {
    return items.sorted(Comparator.comparing(Object::toString)).toList();
  }
}
