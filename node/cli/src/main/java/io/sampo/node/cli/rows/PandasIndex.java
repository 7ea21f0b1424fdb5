package io.sampo.node.cli.rows;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.sampo.runtime.JsonMappers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The index of a data frame, as pandas records it in a Parquet file. A range of integers is only
 * described there, and has no column.
 *
 * @param step 0 if the index is stored as a column
 */
public record PandasIndex(String name, long start, long step) {
  /** The column that pandas writes for an index without a name. */
  public static final String UNNAMED = "__index_level_0__";

  /** Returns the index, unless it has several levels or only counts the rows. */
  static Optional<PandasIndex> parse(@Nullable String metadata, long rows) {
    if (metadata == null) {
      return Optional.empty();
    }
    try {
      var levels =
          JsonMappers.PLAIN
              .reader()
              .with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
              .readTree(metadata)
              .path("index_columns");
      var level = levels.path(0);
      if (levels.size() != 1) {
        return Optional.empty();
      } else if (level.isTextual()) {
        return Optional.of(new PandasIndex(level.asText(), 0, 0));
      }
      var range =
          new PandasIndex(
              level.path("name").asText(UNNAMED),
              level.path("start").asLong(),
              level.path("step").asLong());
      // Programs that filter or split a table copy its metadata unchanged.
      boolean fits =
          range.isRange()
              && Math.ceilDiv(level.path("stop").asLong() - range.start(), range.step()) == rows;
      return fits && !range.equals(new PandasIndex(UNNAMED, 0, 1))
          ? Optional.of(range)
          : Optional.empty();
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  public boolean isRange() {
    return step != 0;
  }

  /** Returns true for a range that the reader turns into a column. */
  public boolean addsColumn() {
    return isRange() && !name.equals(UNNAMED);
  }
}
