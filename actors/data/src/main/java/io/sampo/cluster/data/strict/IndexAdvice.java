package io.sampo.cluster.data.strict;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Profile;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Finds the payload indexes that the filters of a request lack. */
public final class IndexAdvice {
  private static final int MAX_FIELDS = 10;
  private static final int MAX_FIELD_BYTES = 200;

  private IndexAdvice() {}

  public static List<Profile.Advice> of(Map<String, FieldSchema> indexes, List<Filter> filters) {
    return filters.stream()
        .flatMap(filter -> StrictMode.missing(indexes, filter).entrySet().stream())
        .map(missing -> advice(missing.getKey(), missing.getValue()))
        .distinct()
        .limit(MAX_FIELDS)
        .toList();
  }

  private static Profile.Advice advice(JsonPath field, FieldType type) {
    return new Profile.Advice(
        "missing_index",
        "The filter reads `%s` from the payloads. Create a payload index of type %s on it."
            .formatted(
                ErrorTextTruncator.abbreviate(field.text(), MAX_FIELD_BYTES),
                type.name().toLowerCase(Locale.ROOT)));
  }
}
