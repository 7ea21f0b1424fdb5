package io.sampo.cluster.data.admission;

import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Profile;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Adds the payload indexes that a read lacks to its profile. */
public final class IndexAdviceStep implements AdmissionStep {

  private static final int MAX_FIELDS = 10;
  private static final int MAX_FIELD_BYTES = 200;

  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    var indexes = read.entry().indexes();
    var stages = read.stages();
    read.options().context().profile().advise(() -> advice(indexes, stages));
    return next.read(read);
  }

  private static List<Profile.Advice> advice(
      Map<String, FieldSchema> indexes, List<Filter> filters) {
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
