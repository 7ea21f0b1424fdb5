package io.sampo.cluster.api.validation;

import io.sampo.storage.schema.RecordFields;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the validation errors of one request as {@code path: message} items. REST and gRPC use
 * different paths but share the messages. A {@code null} value counts as absent and passes every
 * check. Not thread-safe.
 */
public final class ValidationErrors {
  /** Maximum length of a collection name, in characters. */
  public static final int MAX_COLLECTION_NAME = 255;

  /**
   * The maximum number of validation errors listed in one message. Without a limit, a large batch
   * could list an error for every point.
   */
  private static final int MAX_ITEMS = 100;

  private static final String FORBIDDEN_IN_NEW = "<>:\"/\\|?*\0\u001F";
  private static final String FORBIDDEN_IN_OLD = "/\0";

  private final List<String> items = new ArrayList<>();

  public boolean isEmpty() {
    return items.isEmpty();
  }

  /** Formats the errors as {@code [path: text; path: text]}. */
  @Override
  public String toString() {
    return "[" + String.join("; ", items) + "]";
  }

  public void add(String path, String text) {
    if (items.size() < MAX_ITEMS) {
      items.add(path + ": " + text);
    }
  }

  /** Adds an error as {@code path: Validation error: message [{}]}, which is Qdrant's format. */
  public void custom(String path, String message) {
    add(path, "Validation error: " + message + " [{}]");
  }

  public void atLeast(String path, @Nullable Long value, long min) {
    if (value != null && Long.compareUnsigned(value, min) < 0) {
      add(path, "value %s invalid, must be %d or larger".formatted(text(value), min));
    }
  }

  public void atLeast(String path, @Nullable Integer value, int min) {
    if (value != null && Integer.compareUnsigned(value, min) < 0) {
      atLeast(path, Integer.toUnsignedLong(value), min);
    }
  }

  public void atLeast(String path, @Nullable Double value, double min) {
    if (value != null && !(value >= min)) {
      add(path, "value " + value + " invalid, must be " + min + " or larger");
    }
  }

  public void atMost(String path, @Nullable Long value, long max) {
    if (value != null && Long.compareUnsigned(value, max) > 0) {
      add(path, "value %s invalid, must be %d or smaller".formatted(text(value), max));
    }
  }

  public void between(String path, @Nullable Long value, long min, long max) {
    if (value != null
        && (Long.compareUnsigned(value, min) < 0 || Long.compareUnsigned(value, max) > 0)) {
      add(path, "value %s invalid, must be from %d to %d".formatted(text(value), min, max));
    }
  }

  public void between(String path, @Nullable Double value, double min, double max) {
    if (value != null && !(value >= min && value <= max)) {
      add(path, "value " + value + " invalid, must be from " + min + " to " + max);
    }
  }

  /** Checks a setting against the bounds that its record declares, if any. */
  public void bounded(String path, RecordFields.Field setting, @Nullable Object value) {
    var bounds = setting.bounds();
    if (bounds == null || !(value instanceof Number number)) {
      return;
    }
    if (value instanceof Double || value instanceof Float) {
      between(path, number.doubleValue(), bounds.min(), bounds.max());
    } else if (Double.isInfinite(bounds.max())) {
      atLeast(path, number.longValue(), (long) bounds.min());
    } else {
      between(path, number.longValue(), (long) bounds.min(), (long) bounds.max());
    }
  }

  /** Validates the name of a new collection. */
  public void newCollectionName(String path, String name) {
    collectionName(path, name, FORBIDDEN_IN_NEW);
    if (name.equals(".") || name.equals("..")) {
      add(path, "a collection cannot be named `" + name + "`");
    }
    if (name.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      add(path, "collection name must be valid Unicode");
    }
  }

  /** Validates an existing collection's name, which may predate the stricter naming rules. */
  public void collectionName(String path, String name) {
    collectionName(path, name, FORBIDDEN_IN_OLD);
  }

  private void collectionName(String path, String name, String forbidden) {
    int length = name.codePointCount(0, name.length());
    if (length < 1 || length > MAX_COLLECTION_NAME) {
      add(
          path,
          "value \"%s\" invalid, must be from 1 to %d characters"
              .formatted(name, MAX_COLLECTION_NAME));
    }
    for (int i = 0; i < name.length(); i++) {
      if (forbidden.indexOf(name.charAt(i)) >= 0) {
        add(path, "collection name cannot contain \"" + name.charAt(i) + "\" char");
        return;
      }
    }
  }

  /** Validates the name of a vector that is being added or dropped. */
  public void vectorName(String path, String name) {
    VectorNameValidator.fault(name).ifPresent(fault -> add(path, fault));
  }

  private static String text(long unsigned) {
    return Long.toUnsignedString(unsigned);
  }
}
