package io.sampo.storage.model;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A text, image or object that a client sent in place of a vector, with the model that embeds it.
 *
 * @param data a string for a text, and any JSON value otherwise
 * @param options passed to the model; they may hold a key
 */
public record InferenceInput(
    Kind kind, @Nullable Object data, String model, Map<String, @Nullable Object> options) {
  /** The type of the data. */
  public enum Kind {
    TEXT,
    IMAGE,
    OBJECT
  }

  /** The role of an input: part of a point to store, or a query. */
  public enum Use {
    POINT,
    QUERY
  }

  public static InferenceInput text(
      String text, String model, Map<String, @Nullable Object> options) {
    return new InferenceInput(Kind.TEXT, text, model, options);
  }

  /**
   * Returns the text, for a model that takes nothing else.
   *
   * @throws RejectedException for an image or an object
   */
  public String requireText() {
    if (kind == Kind.TEXT && data instanceof String text) {
      return text;
    }
    throw RejectedException.badInput("Only text input is supported for " + model + ".");
  }

  /** Returns a copy without the options whose names match. */
  public InferenceInput withoutOptions(Predicate<String> names) {
    if (options.keySet().stream().noneMatch(names)) {
      return this;
    }
    var kept = new LinkedHashMap<String, @Nullable Object>(options);
    kept.keySet().removeIf(names);
    return new InferenceInput(kind, data, model, kept);
  }

  /** Omits the data and the options. */
  @Override
  public String toString() {
    return "InferenceInput[" + kind + " for " + model + "]";
  }
}
