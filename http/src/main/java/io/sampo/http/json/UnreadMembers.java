package io.sampo.http.json;

import io.sampo.storage.schema.KeySuggester;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges the members of a request that no reader has asked for. They are ignored, so that newer
 * clients work, unless they look like a restriction: without it, the request would return or change
 * more than its client means. A member that is {@code null} restricts nothing.
 */
public enum UnreadMembers {
  /** In a point of an upsert, which may come from a scroll and then names its shard key. */
  IN_POINT,
  IN_REQUEST,
  /** In a change that selects its points by ids or by a filter, or applies to all. */
  IN_EDIT;

  private static final List<String> FILTER = List.of("filter", "update_filter");
  private static final List<String> SHARD_KEY = List.of("shard_key");
  private static final List<String> IDS = List.of("points", "ids");
  private static final List<String> MODE = List.of("update_mode");
  private static final List<String> THRESHOLD = List.of("score_threshold");

  /** The restrictions whose names are long enough to tell a typo from another word. */
  private static final List<String> LONG_NAMES =
      List.of("shard_key", "score_threshold", "start_from", "update_mode");

  /** An object or array under one of these names, or beside a {@code key}, shows a filter. */
  private static final Set<String> CLAUSES =
      Set.of("filter", "must", "must_not", "should", "min_should", "match", "has_id");

  /** Stands for the value that a repeated member has replaced. */
  private static final Json UNKNOWN_VALUE = new Json.Text("");

  /** Throws if a body that has been read has an unread restriction, or a repeated one. */
  public void check(Json json) {
    if (json instanceof Json.Arr(var elements)) {
      for (int i = 0; i < elements.size(); i++) {
        try {
          check(elements.get(i));
        } catch (JsonFormatException e) {
          throw e.inElement(i);
        }
      }
    } else if (json instanceof Json.Obj object && !object.asked().isEmpty()) {
      // Nothing is asked of an object whose names the client chooses, such as a payload.
      object.members().forEach((name, value) -> checkMember(object, name, value));
    }
  }

  private void checkMember(Json.Obj object, String name, Json value) {
    if (!object.asked().contains(name)) {
      check(name, value, object.asked());
    } else if (object.repeated().contains(name) && meaning(name, UNKNOWN_VALUE).isPresent()) {
      throw JsonFormatException.duplicate(name);
    } else {
      try {
        check(value);
      } catch (JsonFormatException e) {
        throw e.inMember(name);
      }
    }
  }

  /** Throws if an unknown member, beside which {@code known} ones may stand, is a restriction. */
  public void check(String name, Json value, Collection<String> known) {
    var meant = value.isNull() ? Optional.<List<String>>empty() : meaning(name, value);
    if (meant.isPresent()) {
      var advice =
          KeySuggester.nearest(name, known)
              .or(() -> meant.get().stream().filter(known::contains).findFirst())
              .map(likely -> "did you mean `" + likely + "`?")
              .or(() ->
                  Stream.of("searches", "operations")
                      .filter(known::contains)
                      .findFirst()
                      .map(parts -> "each of the `" + parts + "` needs its own"))
              .orElse("it looks like a restriction, and would have no effect here");
      throw JsonFormatException.definite("unknown field `" + name + "`; " + advice);
    }
  }

  /** Returns the API's names for the restriction that a member looks like, or empty if none. */
  private Optional<List<String>> meaning(String name, Json value) {
    var word = normalize(name);
    if (isFilter(word, value)) {
      return Optional.of(FILTER);
    }
    if (word.equals("updatemode")
        || isMode(word)
        || (value instanceof Json.Text(var text)
            && word.equals("mode")
            && isMode(normalize(text)))) {
      return Optional.of(MODE);
    }
    if (this == IN_POINT) {
      return Optional.empty();
    }
    return switch (word) {
      case "ids", "pointids", "hasid", "points", "pointsselector" -> Optional.of(IDS);
      case "id", "point", "pointid" -> this == IN_EDIT ? Optional.of(IDS) : Optional.empty();
      case "match", "range", "valuescount", "nested", "slice", "hasvector" ->
          isCompound(value) || value instanceof Json.Text ? Optional.of(FILTER) : Optional.empty();
      case "isempty", "isnull", "georadius", "geoboundingbox", "geopolygon" -> Optional.of(FILTER);
      case "threshold", "minscore" -> Optional.of(THRESHOLD);
      case "limit", "offset", "key", "keys", "vector", "vectors" ->
          this == IN_EDIT ? Optional.of(List.of()) : Optional.empty();
      default ->
          word.contains("shardkey")
              ? Optional.of(SHARD_KEY)
              : KeySuggester.nearest(word, LONG_NAMES).map(List::of);
    };
  }

  private static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
  }

  private static boolean isMode(String word) {
    return word.equals("insertonly") || word.equals("updateonly");
  }

  /** A number or a boolean is no filter, but may be a newer option about filters. */
  private static boolean isFilter(String word, Json value) {
    return switch (word) {
      case "where", "expr", "must", "mustnot", "should", "minshould" -> true;
      default ->
          hasClause(value)
              || (word.contains("filter") && (isCompound(value) || value instanceof Json.Text))
              || (isCompound(value) && KeySuggester.nearest(word, FILTER).isPresent());
    };
  }

  private static boolean hasClause(Json json) {
    if (json instanceof Json.Obj object) {
      return object.members().entrySet().stream()
          .anyMatch(member ->
              (isCompound(member.getValue())
                      && (CLAUSES.contains(member.getKey()) || object.members().containsKey("key")))
                  || hasClause(member.getValue()));
    }
    return json instanceof Json.Arr(var elements)
        && elements.stream().anyMatch(UnreadMembers::hasClause);
  }

  private static boolean isCompound(Json json) {
    return json instanceof Json.Obj || json instanceof Json.Arr;
  }
}
