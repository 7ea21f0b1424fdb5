package io.sampo.node.load;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's overrides of what a load infers. Null and empty mean infer.
 *
 * @param firstId numbers the rows from this id, even if they have an id column
 * @param vectors each COLUMN or NAME=COLUMN
 * @param model the embedding model for the text, or {@link #NO_MODEL}
 * @param types each COLUMN=TYPE
 * @param indexes each COLUMN or COLUMN=TYPE
 */
public record LoadOptions(
    String collection,
    @Nullable String id,
    @Nullable Long firstId,
    List<String> vectors,
    @Nullable String distance,
    @Nullable String shardKey,
    @Nullable String text,
    @Nullable String model,
    @Nullable Integer dimensions,
    @Nullable String language,
    List<String> types,
    @Nullable NumberStyle decimal,
    List<String> skip,
    List<String> indexes) {
  public static final String NO_MODEL = "none";
}
