package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.failure.CommandFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Chooses the types of payload indexes so that they hold all values of their keys, and warns of an
 * index that leaves some out.
 */
record IndexPlanner(
    Survey survey,
    StoredPayloads stored,
    Map<String, ColumnType> types,
    Consumer<String> warnings) {
  private static final List<String> TYPES =
      List.of("keyword", "integer", "float", "bool", "datetime", "text", "uuid", "geo");

  /** The index types that are inferred, in order of preference: the narrower ones first. */
  private static final List<String> INFERRED =
      List.of("datetime", "keyword", "integer", "float", "bool", "geo");

  /** Returns the kinds of values that an index of this type holds. */
  static Set<PayloadKind> kindsOf(String type) {
    return switch (type) {
      case "keyword", "text" -> Set.of(PayloadKind.TEXT, PayloadKind.DATE);
      case "uuid" -> Set.of(PayloadKind.TEXT);
      case "integer" -> Set.of(PayloadKind.INTEGER);
      case "float" -> Set.of(PayloadKind.INTEGER, PayloadKind.FLOAT);
      case "bool" -> Set.of(PayloadKind.BOOLEAN);
      case "datetime" -> Set.of(PayloadKind.DATE);
      case "geo" -> Set.of(PayloadKind.GEO);
      default -> Set.of();
    };
  }

  static String typeOf(JsonNode schema) {
    return schema.isObject() ? schema.path("type").asText() : schema.asText();
  }

  /**
   * Returns all indexes that the collection is to have, by path.
   *
   * @param options the values of {@code --index}
   */
  Map<String, JsonNode> plan(List<String> options) {
    var indexes = new TreeMap<String, JsonNode>();
    survey.export().ifPresent(export -> indexes.putAll(export.collection().indexes()));
    indexes.putAll(stored.indexes());
    var fixed = new HashSet<String>();
    for (var option : options) {
      int split = option.lastIndexOf('=');
      var column = survey.require(split < 0 ? option : option.substring(0, split), "--index");
      var key = survey.payloadKey(column);
      if (!types.containsKey(survey.root(column))
          || (split >= 0 && !TYPES.contains(option.substring(split + 1)))) {
        throw CommandFailure.usage(
            "Cannot create the index '" + option + "'",
            "--index takes a payload column, and after = one of: "
                + String.join(", ", TYPES)
                + ".");
      } else if (split >= 0) {
        indexes.put(key.path(), TextNode.valueOf(option.substring(split + 1)));
        fixed.add(key.path());
      } else {
        var kinds = kinds(column);
        kinds.addAll(stored.kinds(key));
        indexes.putIfAbsent(key.path(), TextNode.valueOf(choose(kinds)));
      }
    }
    if (survey.export().isEmpty()) {
      indexes.replaceAll((path, schema) -> fit(path, schema, !fixed.contains(path)));
    }
    return indexes;
  }

  private Set<PayloadKind> kinds(String column) {
    return survey.profile(column).kinds(types.get(column));
  }

  private static String choose(Set<PayloadKind> kinds) {
    return INFERRED.stream()
        .filter(type -> !kinds.isEmpty() && kindsOf(type).containsAll(kinds))
        .findFirst()
        .orElse("keyword");
  }

  private JsonNode fit(String path, JsonNode schema, boolean mayWiden) {
    var type = typeOf(schema);
    var kinds =
        survey
            .find(PayloadKey.parse(path))
            .filter(column -> types.containsKey(survey.root(column)))
            .map(this::kinds)
            .orElse(Set.of());
    if (kindsOf(type).containsAll(kinds)) {
      return schema;
    } else if (mayWiden && type.equals("integer") && choose(kinds).equals("float")) {
      warnings.accept(
          "the integer index on '%s' becomes a float index, because the column has floats"
              .formatted(path));
      return schema instanceof ObjectNode settings
          ? settings.deepCopy().put("type", "float").remove(List.of("lookup", "range"))
          : TextNode.valueOf("float");
    }
    warnings.accept(
        "the %s index on '%s' leaves out the column's values of the type %s, so filters miss them"
            .formatted(
                type,
                path,
                kinds.stream()
                    .filter(kind -> !kindsOf(type).contains(kind))
                    .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(" and "))));
    return schema;
  }
}
