package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.importer.CollectionConfigRequestBuilder;
import io.sampo.node.importer.CollectionDefinition;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.DataException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the survey, the user's options and the existing collection into a plan. It changes
 * nothing.
 */
record LoadPlanner(
    Survey survey, LoadOptions options, LoadTarget target, Consumer<String> warnings) {
  private static final List<String> INDEX_TYPES =
      List.of("keyword", "integer", "float", "bool", "datetime", "text", "uuid", "geo");

  LoadPlan plan() throws DataException, AdminException, InterruptedException {
    var present = target.find();
    var exported = survey.export().map(ExportHeader::collection);
    ObjectNode config =
        present
            .or(() -> exported)
            .map(collection -> collection.config().<ObjectNode>deepCopy())
            .orElseGet(LoadPlanner::emptyConfig);
    var skipped = new LinkedHashSet<String>();
    for (var column : options.skip()) {
      skipped.add(survey.require(column, "--skip"));
    }
    var inference = new TypeInference(survey, options.decimal(), warnings);
    var types = chosenTypes(inference);
    var payload = new HashSet<>(skipped);
    payload.addAll(types.keySet());

    var texts = new TextPlanner(survey, options, target);
    var recorded = TextSearch.of(config);
    var model = recorded.isPresent() ? Optional.<String>empty() : texts.chooseModel();
    var vectors =
        new VectorPlanner(survey, ColumnShape.ofCollection(config), present.isPresent())
            .plan(options.vectors(), payload, model.isPresent());
    vectors
        .values()
        .forEach(
            vector ->
                VectorPlanner.define(
                    config, vector, Objects.requireNonNullElse(options.distance(), "Cosine")));
    var textColumn =
        recorded.isPresent()
            ? texts.reuse(recorded.get())
            : options.text() == null
                ? Optional.<String>empty()
                : Optional.of(survey.require(options.text(), "--text"));
    Optional<LoadPlan.Text> text = Optional.empty();
    if (textColumn.isPresent()) {
      var search =
          recorded.isPresent()
              ? recorded.get()
              : texts.define(textColumn.get(), model, config, present.isPresent());
      // An export has the vectors that its collection had.
      boolean embeds = exported.flatMap(collection -> TextSearch.of(collection.config())).isEmpty();
      text = embeds ? Optional.of(new LoadPlan.Text(textColumn.get(), search.vectors())) : text;
      types.putIfAbsent(textColumn.get(), ColumnType.inferred(ColumnType.Kind.TEXT));
    }

    var id = idColumn(skipped);
    if (id != null) {
      types.putIfAbsent(id, idType(id));
    }
    for (var column : survey.columns().keySet()) {
      if (!types.containsKey(column) && !skipped.contains(column) && !vectors.containsKey(column)) {
        types.put(column, inference.infer(column));
      }
    }
    var shardKey = shardKeyColumn(skipped, config, present.isPresent());
    var shardKeys =
        exported
            .filter(_ -> CollectionDefinition.hasCustomSharding(config))
            .map(CollectionDefinition::shardKeys)
            .orElse(Map.of());
    var wanted =
        new CollectionDefinition(
            options.collection(), config, indexes(types, present), shardKeys, 0, 0, true);
    var plan =
        new LoadPlan(
            survey,
            wanted,
            present,
            id,
            Objects.requireNonNullElse(options.firstId(), 0L),
            shardKey,
            vectors,
            text,
            types,
            skipped);
    warn(plan);
    return plan;
  }

  private static ObjectNode emptyConfig() {
    var config = JsonNodeFactory.instance.objectNode();
    config.putObject("params").putObject("vectors");
    return config;
  }

  private Map<String, ColumnType> chosenTypes(TypeInference inference) throws DataException {
    var types = new LinkedHashMap<String, ColumnType>();
    for (var option : options.types()) {
      int split = option.lastIndexOf('=');
      if (split < 0) {
        throw new DataException(
            "--type " + option + " names no type",
            "Write it as --type COLUMN=TYPE, such as --type zip=text.");
      }
      var column = survey.require(option.substring(0, split), "--type");
      types.put(column, inference.parse(column, option.substring(split + 1)));
    }
    return types;
  }

  private @Nullable String idColumn(Set<String> skipped) throws DataException {
    if (options.id() != null) {
      return survey.require(options.id(), "--id");
    }
    return survey
        .find("id")
        .filter(
            column ->
                options.firstId() == null
                    && !skipped.contains(column)
                    && !survey.isInPayload(column))
        .orElse(null);
  }

  private ColumnType idType(String column) {
    return ColumnType.inferred(
        survey.profile(column).isAll(Set.of(ValueKind.INTEGER))
            ? ColumnType.Kind.INTEGER
            : ColumnType.Kind.TEXT);
  }

  private @Nullable String shardKeyColumn(Set<String> skipped, ObjectNode config, boolean exists)
      throws DataException {
    var column =
        options.shardKey() != null
            ? survey.require(options.shardKey(), "--shard-key")
            : survey.points()
                    && survey.columns().containsKey(PointRows.SHARD_KEY)
                    && !skipped.contains(PointRows.SHARD_KEY)
                ? PointRows.SHARD_KEY
                : null;
    boolean custom = CollectionDefinition.hasCustomSharding(config);
    if (survey.rows() == 0 || custom == (column != null)) {
      return column;
    }
    if (exists) {
      throw custom
          ? new DataException(
              "Collection '" + options.collection() + "' needs a shard key for each point",
              "Name their column with --shard-key.")
          : new DataException(
              "Collection '" + options.collection() + "' has no custom sharding",
              "Leave out --shard-key, pass --skip shard_key, or load into a new collection.");
    }
    config.withObjectProperty("params").put("sharding_method", custom ? "auto" : "custom");
    return column;
  }

  private Map<String, JsonNode> indexes(
      Map<String, ColumnType> types, Optional<CollectionDefinition> present) throws DataException {
    var indexes = new TreeMap<String, JsonNode>();
    survey.export().ifPresent(export -> indexes.putAll(export.collection().indexes()));
    present.ifPresent(collection -> indexes.putAll(collection.indexes()));
    for (var option : options.indexes()) {
      int split = option.lastIndexOf('=');
      var column = survey.require(split < 0 ? option : option.substring(0, split), "--index");
      var type = types.get(column);
      var path = TextSearch.path(survey.key(column));
      if (type == null || (split >= 0 && !INDEX_TYPES.contains(option.substring(split + 1)))) {
        throw new DataException(
            "Cannot create the index '" + option + "'",
            "--index takes a payload column, and after = one of: "
                + String.join(", ", INDEX_TYPES)
                + ".");
      } else if (split >= 0) {
        indexes.put(path, TextNode.valueOf(option.substring(split + 1)));
      } else {
        indexes.putIfAbsent(
            path,
            TextNode.valueOf(
                survey.profile(column).hasNumberList() ? "integer" : type.kind().index()));
      }
    }
    return indexes;
  }

  private void warn(LoadPlan plan) {
    if (plan.vectors().isEmpty() && plan.text().isEmpty() && survey.export().isEmpty()) {
      warnings.accept(
          "the points get no vectors; --text COLUMN makes a text searchable, and --vector COLUMN names a column of vectors");
    }
    if (survey.rows() == 1) {
      survey
          .columns()
          .forEach(
              (name, column) -> {
                if (column.hasObjectList()) {
                  warnings.accept(
                      "the input is a single row; if the rows are the list under '%s', pass --rows '%s'"
                          .formatted(name, name));
                }
              });
    }
    if (plan.present().isPresent() && options.distance() != null) {
      warnings.accept("--distance has no effect, because the collection exists");
    }
    if (plan.present().isEmpty()) {
      var bare = new CollectionDefinition("", emptyConfig(), Map.of(), Map.of(), 0, 0, true);
      CollectionConfigRequestBuilder.uncopiedSettings(plan.collection(), bare).forEach(warnings);
    }
  }
}
