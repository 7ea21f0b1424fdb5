package io.sampo.cluster.data.strict;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The payload index types that can serve a condition. Any one of them suffices. */
record PayloadIndexRequirement(List<Kind> kinds) {
  /** The index types that can serve a numeric payload field used in a score formula. */
  static final PayloadIndexRequirement VARIABLE =
      new PayloadIndexRequirement(Kind.FLOAT, Kind.INTEGER);

  static final PayloadIndexRequirement DATETIME = new PayloadIndexRequirement(Kind.DATETIME);
  static final PayloadIndexRequirement GEO = new PayloadIndexRequirement(Kind.GEO);

  /** The index types that can serve a {@code group_by} field. */
  static final PayloadIndexRequirement MATCH =
      new PayloadIndexRequirement(Kind.KEYWORD, Kind.UUID, Kind.INTEGER_LOOKUP, Kind.BOOL);

  /** Any index serves {@code is_empty}, {@code is_null} and {@code values_count}. */
  static final PayloadIndexRequirement ANY =
      new PayloadIndexRequirement(
          Kind.BOOL,
          Kind.DATETIME,
          Kind.FLOAT,
          Kind.GEO,
          Kind.INTEGER,
          Kind.KEYWORD,
          Kind.KEYWORD_PREFIX,
          Kind.TEXT,
          Kind.TEXT_PHRASE,
          Kind.UUID);

  private static final PayloadIndexRequirement NUMBER =
      new PayloadIndexRequirement(Kind.FLOAT, Kind.INTEGER_RANGE);
  private static final PayloadIndexRequirement WORD = new PayloadIndexRequirement(Kind.KEYWORD);
  private static final PayloadIndexRequirement WORD_OR_UUID =
      new PayloadIndexRequirement(Kind.KEYWORD, Kind.UUID);
  private static final PayloadIndexRequirement PART =
      new PayloadIndexRequirement(Kind.KEYWORD_PREFIX);
  private static final PayloadIndexRequirement WHOLE_NUMBER =
      new PayloadIndexRequirement(Kind.INTEGER_LOOKUP);
  private static final PayloadIndexRequirement TEXT = new PayloadIndexRequirement(Kind.TEXT);

  private PayloadIndexRequirement(Kind... kinds) {
    this(List.of(kinds));
  }

  /**
   * A kind of payload index that a condition may need, such as an integer index with range support.
   * Each kind has a label for error messages.
   */
  private enum Kind {
    BOOL("bool", FieldType.BOOL, _ -> true),
    DATETIME("datetime", FieldType.DATETIME, _ -> true),
    FLOAT("float", FieldType.FLOAT, _ -> true),
    GEO("geo", FieldType.GEO, _ -> true),
    INTEGER("integer", FieldType.INTEGER, _ -> true),
    INTEGER_LOOKUP(
        "integer", FieldType.INTEGER, schema -> !Boolean.FALSE.equals(schema.params().lookup())),
    INTEGER_RANGE(
        "integer", FieldType.INTEGER, schema -> !Boolean.FALSE.equals(schema.params().range())),
    KEYWORD("keyword", FieldType.KEYWORD, _ -> true),
    KEYWORD_PREFIX(
        "keyword (with prefix: true)",
        FieldType.KEYWORD,
        schema -> Boolean.TRUE.equals(schema.params().prefix())),
    TEXT("text", FieldType.TEXT, _ -> true),
    TEXT_PHRASE(
        "text (with phrase_matching: true)",
        FieldType.TEXT,
        schema -> Boolean.TRUE.equals(schema.text().phraseMatching())),
    UUID("uuid", FieldType.UUID, _ -> true);

    private final String label;
    private final FieldType type;
    private final Predicate<FieldSchema> capability;

    Kind(String label, FieldType type, Predicate<FieldSchema> capability) {
      this.label = label;
      this.type = type;
      this.capability = capability;
    }

    boolean is(FieldSchema schema) {
      return schema.type() == type && capability.test(schema);
    }
  }

  boolean isMetBy(Collection<FieldSchema> indexes) {
    return indexes.stream().anyMatch(index -> kinds.stream().anyMatch(kind -> kind.is(index)));
  }

  /** Returns the index labels in brackets, for error messages. */
  @Override
  public String toString() {
    return kinds.stream()
        .map(kind -> kind.label)
        .distinct()
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /**
   * Returns the payload index types that can serve a field condition, or empty if it needs no
   * index. If the condition has several clauses, an index for any one of them is enough, as in
   * Qdrant.
   */
  static Optional<PayloadIndexRequirement> of(Condition.Field field) {
    var needs = new ArrayList<PayloadIndexRequirement>();
    if (field.match() != null) {
      match(field.match()).forEach(needs::add);
    }
    if (field.range() != null) {
      needs.add(NUMBER);
    }
    if (field.datetimeRange() != null) {
      needs.add(DATETIME);
    }
    if (field.geoBoundingBox() != null || field.geoRadius() != null || field.geoPolygon() != null) {
      needs.add(GEO);
    }
    if (field.valuesCount() != null || field.isEmpty() != null || field.isNull() != null) {
      needs.add(ANY);
    }
    var kinds = needs.stream().flatMap(need -> need.kinds.stream()).distinct().toList();
    return kinds.isEmpty() ? Optional.empty() : Optional.of(new PayloadIndexRequirement(kinds));
  }

  /** Returns the index type to recommend. */
  FieldType best() {
    return kinds.getFirst().type;
  }

  private static Stream<PayloadIndexRequirement> match(Match match) {
    return switch (match) {
      case Match.Keyword(var value) -> words(Set.of(value));
      case Match.AnyKeyword(var values) -> words(values);
      case Match.ExceptKeyword(var values) -> words(values);
      case Match.Int _ -> Stream.of(WHOLE_NUMBER);
      case Match.AnyInt(var values) -> values.isEmpty() ? Stream.of() : Stream.of(WHOLE_NUMBER);
      case Match.ExceptInt(var values) -> values.isEmpty() ? Stream.of() : Stream.of(WHOLE_NUMBER);
      case Match.Bool _ -> Stream.of(new PayloadIndexRequirement(Kind.BOOL));
      case Match.Text _, Match.TextAny _ -> Stream.of(TEXT);
      case Match.Phrase _ -> Stream.of(new PayloadIndexRequirement(Kind.TEXT_PHRASE));
      case Match.Prefix _, Match.Substring _ -> Stream.of(PART);
    };
  }

  private static Stream<PayloadIndexRequirement> words(Set<String> values) {
    if (values.isEmpty()) {
      return Stream.of();
    }
    boolean uuids = values.stream().allMatch(value -> PointId.parseUuid(value).isPresent());
    return Stream.of(uuids ? WORD_OR_UUID : WORD);
  }
}
