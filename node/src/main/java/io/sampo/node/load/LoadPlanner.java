package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.importer.CollectionConfigRequestBuilder;
import io.sampo.node.importer.CollectionDefinition;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.DataException;
import io.sampo.node.rows.PandasIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /** Other names that stores and libraries give to their ids. */
  private static final List<String> ID_COLUMNS = List.of("uuid", "pk", PandasIndex.UNNAMED);

  static LoadPlan plan(
      Survey survey, LoadOptions options, LoadTarget target, Consumer<String> warnings)
      throws DataException, AdminException, InterruptedException {
    var present = target.find();
    var keys =
        survey.columns().keySet().stream()
            .filter(column -> isPlainPayload(survey, column))
            .map(survey::key)
            .toList();
    var stored =
        present.isEmpty() ? StoredPayloads.NONE : StoredPayloads.read(target, present.get(), keys);
    var spelled = survey.withKeys(matchKeys(survey, present, stored, warnings));
    return new LoadPlanner(spelled, options, target, present, stored, warnings).plan();
  }

  /** Leaves out the columns that most likely become vectors and ids. */
  private static boolean isPlainPayload(Survey survey, String column) {
    return survey.isInPayload(column)
        || !(ColumnNames.simplify(column).equals("id")
            || survey.profile(column).vectors().holdsEmbeddings()
            || ColumnNames.isJustVector(column));
  }

  /** Returns the stored key for each column that differs from one only in spelling. */
  private static Map<String, String> matchKeys(
      Survey survey,
      Optional<CollectionDefinition> present,
      StoredPayloads stored,
      Consumer<String> warnings) {
    var known = stored.keys();
    present
        .flatMap(collection -> TextSearch.of(collection.config()))
        .ifPresent(search -> known.add(search.field()));
    var theirs = known.stream().collect(Collectors.groupingBy(ColumnNames::simplify));
    var ours =
        survey.columns().keySet().stream()
            .filter(_ -> survey.export().isEmpty())
            .collect(
                Collectors.groupingBy(
                    column -> ColumnNames.simplify(survey.key(column)),
                    LinkedHashMap::new,
                    Collectors.toList()));
    var keys = new HashMap<String, String>();
    ours.forEach(
        (simple, columns) -> {
          var column = columns.getFirst();
          var similar = theirs.getOrDefault(simple, List.of());
          if (columns.stream().map(survey::key).distinct().count() > 1) {
            if (columns.stream().mapToLong(other -> survey.profile(other).values()).sum()
                    <= survey.rows()
                && !survey.isInPayload(column)) {
              warnings.accept(
                  "the columns '%s' differ only in spelling, and are loaded as separate ones"
                      .formatted(String.join("' and '", columns)));
            }
          } else if (similar.size() == 1
              && !known.contains(survey.key(column))
              && isPlainPayload(survey, column)) {
            columns.forEach(other -> keys.put(other, similar.getFirst()));
            warnings.accept(
                "column '%s' is stored as '%s', as the collection spells it"
                    .formatted(survey.key(column), similar.getFirst()));
          }
        });
    return keys;
  }

  private LoadPlan plan() throws DataException, AdminException, InterruptedException {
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
    var types = chosenTypes(inference);
    var payload = new HashSet<>(skipped);
    payload.addAll(types.keySet());

    var textPlanner = new TextPlanner(survey, options, target, warnings);
    var search = TextSearch.of(config);
    var model = search.isPresent() ? Optional.<String>empty() : textPlanner.chooseModel();
    var vectors = planVectors(config, payload, model.isPresent());
    if (search.isPresent()) {
      textPlanner.requireSame(search.get());
    } else if (!options.texts().isEmpty()) {
      // --distance is meant for the columns' vectors, if there are any.
      var distance = vectors.isEmpty() ? distance() : DEFAULT_DISTANCE;
      var before = present.isPresent() ? defined.keySet() : Set.<String>of();
      search = Optional.of(textPlanner.define(model, config, before, stored.hasPoints(), distance));
    }
    // An export has the vectors that its collection had.
    var texts =
        search
            .filter(
                _ -> exported.flatMap(collection -> TextSearch.of(collection.config())).isEmpty())
            .map(found -> textPlanner.plan(found, config))
            .orElse(List.of());

    var id = idColumn(skipped);
    var shardKey = shardKeyColumn(skipped, config, present.isPresent());
    warnOfUnusedTypes(types.keySet(), skipped, vectors.keySet());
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
            stored.hasPoints(),
            options.merge());
    warn(plan);
    warnOfUnusedOptions(plan, defined.keySet(), model.isPresent());
    return plan;
  }

  private static ObjectNode emptyConfig() {
    var config = JsonNodeFactory.instance.objectNode();
    config.putObject("params").putObject("vectors");
    return config;
  }

  private String distance() {
    return Objects.requireNonNullElse(options.distance(), DEFAULT_DISTANCE);
  }

  /** Plans the vectors of columns, and adds the new ones to the {@code config}. */
  private Map<String, LoadPlan.Vector> planVectors(
      ObjectNode config, Set<String> payload, boolean hasModel) throws DataException {
    var defined = ColumnShape.ofCollection(config);
    var fromText = TextSearch.of(config).map(search -> search.vectors().keySet()).orElse(Set.of());
    boolean isOpen = present.isEmpty() || fromText.containsAll(defined.keySet());
    var vectors =
        new VectorPlanner(survey, stored, defined, isOpen, warnings)
            .plan(options.vectors(), payload, hasModel || present.isPresent());
    vectors.values().forEach(vector -> VectorPlanner.define(config, vector, distance()));
    return vectors;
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
      if (!survey.root(column).equals(column)) {
        throw new DataException(
            "--type cannot convert the nested key '" + column + "'",
            "--type '" + survey.root(column) + "=json' keeps its whole column in the payload.");
      }
      if (types.put(column, inference.parse(column, option.substring(split + 1))) != null) {
        warnings.accept("--type names the column '" + column + "' twice, and only the last counts");
      }
    }
    return types;
  }

  /** Adds the types that follow from what a column is used for. */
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
    // A key inside JSON text exists only once that is parsed.
    survey.nested().keySet().stream()
        .map(survey::root)
        .filter(root -> survey.profile(root).hasJsonText() && survey.export().isEmpty())
        .forEach(
            root ->
                types.putIfAbsent(
                    root, new ColumnType(ColumnType.Kind.JSON, NumberStyle.POINT, null, true)));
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
                    && !survey.isInPayload(column)
                    && !wasNumbered(column))
        .orElse(null);
  }

  /** Releases before 0.4.0 did not read a range index, and their collections keep their ids. */
  private boolean wasNumbered(String column) {
    return survey
            .index()
            .filter(index -> index.addsColumn() && index.name().equals(column))
            .isPresent()
        && stored.hasPoints()
        && present.filter(Checkpoint::hasNumberedRows).isPresent();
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

  private void warn(LoadPlan plan) {
    if (plan.filledVectors().isEmpty()
        && plan.presentVectors().isEmpty()
        && survey.export().isEmpty()
        && !plan.merge()) {
      warnings.accept(
          "the points get no vectors; --text COLUMN makes a text searchable, and --vector COLUMN names a column of vectors");
    }
    if (plan.idColumn() == null && options.firstId() == null) {
      Stream.concat(survey.index().map(PandasIndex::name).stream(), ID_COLUMNS.stream())
          .filter(
              column -> survey.columns().containsKey(column) && !plan.skipped().contains(column))
          .findFirst()
          .map(column -> "--id '" + column + "' takes the ids from that column")
          .or(
              () ->
                  survey
                      .index()
                      .filter(index -> index.isRange() && !index.addsColumn())
                      .map(
                          index ->
                              "the table's index starts at %s in steps of %s; --first-id sets the first id"
                                  .formatted(index.start(), index.step())))
          .ifPresent(advice -> warnings.accept("the rows are numbered from 0, but " + advice));
    }
    if (present.isEmpty()) {
      var bare = new CollectionDefinition("", emptyConfig(), Map.of(), Map.of(), 0, 0, true);
      CollectionConfigRequestBuilder.uncopiedSettings(plan.collection(), bare).forEach(warnings);
    }
  }

  private void warnOfUnusedTypes(Set<String> typed, Set<String> skipped, Set<String> vectors) {
    for (var column : typed) {
      if (vectors.contains(column) || skipped.contains(column)) {
        warnUnused("--type '" + column + "'", "the column is no part of the payload");
      }
    }
    skipped.stream()
        .filter(vectors::contains)
        .forEach(column -> warnUnused("--skip '" + column + "'", "--vector names the column"));
  }

  private void warnOfUnusedOptions(LoadPlan plan, Set<String> defined, boolean addsModel) {
    boolean addsDense =
        ColumnShape.ofCollection(plan.collection().config()).entrySet().stream()
            .anyMatch(
                vector ->
                    !defined.contains(vector.getKey())
                        && !vector.getValue().equals(ColumnShape.SPARSE));
    if (options.distance() != null && !addsDense) {
      warnUnused(
          "--distance",
          present.isPresent() ? "the collection exists" : "the load defines no dense vector");
    }
    if (options.dimensions() != null && !addsModel) {
      warnUnused("--dimensions", "the load adds no model");
    }
    if (!options.texts().isEmpty() && plan.texts().isEmpty()) {
      warnUnused("--text", "the export has its vectors already");
    }
    if (options.decimal() != null
        && options.types().isEmpty()
        && survey.columns().values().stream().allMatch(column -> column.delimiter() == 0)) {
      warnUnused("--decimal", "no file is read as CSV");
    }
  }

  private void warnUnused(String option, String cause) {
    warnings.accept(option + " has no effect, because " + cause);
  }
}
