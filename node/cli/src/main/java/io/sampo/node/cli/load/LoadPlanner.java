package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the survey, the user's options and the existing collection into a plan. It changes
 * nothing.
 */
record LoadPlanner(
    Survey survey,
    LoadOptions options,
    LoadTarget target,
    Optional<CollectionDefinition> present,
    StoredPayloads stored,
    Consumer<String> warnings) {
  private static final String DEFAULT_DISTANCE = "Cosine";

  static LoadPlan plan(
      Survey survey, LoadOptions options, LoadTarget target, Consumer<String> warnings) {
    var present = target.find();
    var stored =
        present.isEmpty()
            ? StoredPayloads.NONE
            : StoredPayloads.read(target, present.get(), KeyMatcher.wantedKeys(survey));
    var search = present.flatMap(collection -> TextSearch.of(collection.config()));
    var spelled = survey.withKeys(new KeyMatcher(survey, stored, search, warnings).match());
    return new LoadPlanner(spelled, options, target, present, stored, warnings).plan();
  }

  private LoadPlan plan() {
    var exported = survey.export().map(ExportHeader::collection);
    ObjectNode config =
        present
            .or(() -> exported)
            .map(collection -> collection.config().<ObjectNode>deepCopy())
            .orElseGet(LoadPlanner::emptyConfig);
    var defined = ColumnShape.ofCollection(config);
    var skipped = new LinkedHashSet<String>();
    for (var column : options.skip()) {
      skipped.add(survey.require(column, "--skip"));
    }
    var inference = new TypeInference(survey, stored, options.decimal(), warnings);
    var types = parseChosenTypes(inference);
    var payload = new HashSet<>(skipped);
    payload.addAll(types.keySet());

    var textPlanner = new TextPlanner(survey, options, target, warnings);
    var search = TextSearch.of(config);
    var model = search.isPresent() ? Optional.<String>empty() : textPlanner.chooseModel();
    var vectors = planVectors(config, payload, model.isPresent());
    if (search.isPresent()) {
      textPlanner.requireSame(search.get());
    } else if (!options.texts().isEmpty()) {
      // --distance applies to the vectors in columns if there are any, and only otherwise to the
      // text vector.
      var distance = vectors.isEmpty() ? distance() : DEFAULT_DISTANCE;
      var before = present.isPresent() ? defined.keySet() : Set.<String>of();
      search = Optional.of(textPlanner.define(model, config, before, stored.hasPoints(), distance));
    }
    var texts =
        search.map(found -> textPlanner.plan(found, config, stored.hasPoints())).orElse(List.of());
    var id = chooseIdColumn(skipped);
    var shardKey = chooseShardKeyColumn(skipped, config, present.isPresent());
    var typed = List.copyOf(types.keySet());
    fixTypes(types, id, shardKey, texts);
    for (var column : survey.columns().keySet()) {
      if (!skipped.contains(column) && !vectors.containsKey(column)) {
        var type = types.containsKey(column) ? types.get(column) : inference.infer(column);
        types.put(column, type);
        if (!column.equals(id)) {
          inference.compare(column, type);
        }
      }
    }
    var shardKeys =
        exported
            .filter(_ -> CollectionDefinition.hasCustomSharding(config))
            .map(CollectionDefinition::shardKeys)
            .orElse(Map.of());
    var indexes = new IndexPlanner(survey, stored, types, warnings).plan(options.indexes());
    var plan =
        new LoadPlan(
            survey,
            new CollectionDefinition(options.collection(), config, indexes, shardKeys, 0, 0, true),
            present,
            id,
            Objects.requireNonNullElse(options.firstId(), 0L),
            shardKey,
            vectors,
            texts,
            types,
            skipped,
            stored,
            options.merge());
    new PlanWarnings(plan, options, warnings).report(typed, defined.keySet(), model.isPresent());
    return plan;
  }

  static ObjectNode emptyConfig() {
    var config = JsonNodeFactory.instance.objectNode();
    config.putObject("params").putObject("vectors");
    return config;
  }

  private String distance() {
    return Objects.requireNonNullElse(options.distance(), DEFAULT_DISTANCE);
  }

  /** Plans the vectors of columns, and adds the new ones to the {@code config}. */
  private Map<String, LoadPlan.Vector> planVectors(
      ObjectNode config, Set<String> payload, boolean hasModel) {
    var defined = ColumnShape.ofCollection(config);
    var fromText = TextSearch.of(config).map(search -> search.vectors().keySet()).orElse(Set.of());
    boolean isOpen =
        present.isEmpty() || fromText.containsAll(LoadPlan.withoutHashes(defined.keySet()));
    var vectors =
        new VectorPlanner(survey, stored, defined, fromText, isOpen, warnings)
            .plan(options.vectors(), payload, hasModel || present.isPresent());
    vectors.values().forEach(vector -> VectorPlanner.define(config, vector, distance()));
    return vectors;
  }

  private Map<String, ColumnType> parseChosenTypes(TypeInference inference) {
    var types = new LinkedHashMap<String, ColumnType>();
    for (var option : options.types()) {
      int split = option.lastIndexOf('=');
      if (split < 0) {
        throw CommandFailure.usage(
            "--type " + option + " names no type",
            "Write it as --type COLUMN=TYPE, such as --type zip=text.");
      }
      var column = survey.require(option.substring(0, split), "--type");
      if (!survey.root(column).equals(column)) {
        throw CommandFailure.usage(
            "--type cannot convert the nested key '" + column + "'",
            "--type '" + survey.root(column) + "=json' keeps its whole column in the payload.");
      }
      if (types.put(column, inference.parse(column, option.substring(split + 1))) != null) {
        warnings.accept("--type names the column '" + column + "' twice, and only the last counts");
      }
    }
    return types;
  }

  /**
   * Adds the types that follow from a column's use as a text, an id or a shard key, unless the user
   * has chosen one.
   */
  private void fixTypes(
      Map<String, ColumnType> types,
      @Nullable String id,
      @Nullable String shardKey,
      List<LoadPlan.Text> texts) {
    var text = ColumnType.inferred(ColumnType.Kind.TEXT);
    texts.stream()
        .filter(vector -> vector.source().keys().size() == 1)
        .forEach(
            vector -> vector.columns().values().forEach(column -> types.putIfAbsent(column, text)));
    if (id != null) {
      boolean isInteger = survey.profile(id).isAll(Set.of(ValueKind.INTEGER));
      types.putIfAbsent(id, isInteger ? ColumnType.inferred(ColumnType.Kind.INTEGER) : text);
    }
    var keys = present.map(collection -> collection.shardKeys().keySet()).orElse(Set.of());
    if (shardKey != null && !keys.isEmpty() && keys.stream().allMatch(JsonNode::isTextual)) {
      types.putIfAbsent(shardKey, text);
    }
    // A column of JSON texts must be parsed if the plan uses a key inside it.
    survey.nested().keySet().stream()
        .map(survey::root)
        .filter(root -> survey.profile(root).hasJsonText() && survey.export().isEmpty())
        .forEach(root ->
            types.putIfAbsent(
                root, new ColumnType(ColumnType.Kind.JSON, NumberStyle.POINT, null, true)));
  }

  private @Nullable String chooseIdColumn(Set<String> skipped) {
    if (options.id() != null) {
      return survey.require(options.id(), "--id");
    }
    if (options.firstId() != null) {
      return null;
    }
    // An export has the ids of its points, whatever they were made from.
    var recorded = IdRecord.of(present).column().filter(_ -> survey.export().isEmpty());
    return recorded.flatMap(survey::find).or(() -> findDefaultIdColumn(skipped)).orElse(null);
  }

  private Optional<String> findDefaultIdColumn(Set<String> skipped) {
    return survey
        .find("id")
        .filter(column ->
            survey.profile(column).values() > 0
                && !skipped.contains(column)
                && !survey.isInPayload(column)
                && !wasNumbered(column));
  }

  /**
   * Returns true if this column is a pandas range index, and an earlier load has numbered the
   * collection's points instead. Releases before 0.4.0 did not read such an index, and loading the
   * file again must give the same ids.
   */
  private boolean wasNumbered(String column) {
    return survey
            .index()
            .filter(index -> index.addsColumn() && index.name().equals(column))
            .isPresent()
        && stored.hasPoints()
        && IdRecord.of(present).hasNumberedRows();
  }

  private @Nullable String chooseShardKeyColumn(
      Set<String> skipped, ObjectNode config, boolean exists) {
    var column =
        options.shardKey() != null
            ? survey.require(options.shardKey(), "--shard-key")
            : survey.points()
                    && survey.columns().containsKey(PointRows.SHARD_KEY)
                    && !skipped.contains(PointRows.SHARD_KEY)
                ? PointRows.SHARD_KEY
                : null;
    boolean custom = CollectionDefinition.hasCustomSharding(config);
    if (survey.rows() == 0 || custom == (column != null) || (custom && target.impliesShardKey())) {
      return column;
    }
    if (exists) {
      throw custom
          ? CommandFailure.usage(
              "Collection '" + options.collection() + "' needs a shard key for each point",
              "Name their column with --shard-key.")
          : CommandFailure.usage(
              "Collection '" + options.collection() + "' has no custom sharding",
              "Leave out --shard-key, pass --skip shard_key, or load into a new collection.");
    }
    config.withObjectProperty("params").put("sharding_method", custom ? "auto" : "custom");
    return column;
  }
}
