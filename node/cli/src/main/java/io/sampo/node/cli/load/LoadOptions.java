package io.sampo.node.cli.load;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's options, which override what a load would infer. A null or an empty list leaves that
 * choice to the load.
 *
 * @param firstId numbers the rows from this id, even if they have an id column
 * @param vectors each COLUMN or NAME=COLUMN
 * @param texts each a column, or several with commas between them
 * @param model the embedding model for the text, or {@link #NO_MODEL}
 * @param types each COLUMN=TYPE
 * @param indexes each COLUMN or COLUMN=TYPE
 * @param merge keeps the payload keys of stored points that their rows lack
 */
public record LoadOptions(
    String collection,
    @Nullable String id,
    @Nullable Long firstId,
    List<String> vectors,
    @Nullable String distance,
    @Nullable String shardKey,
    List<String> texts,
    @Nullable String model,
    @Nullable Integer dimensions,
    @Nullable String language,
    List<String> types,
    @Nullable NumberStyle decimal,
    List<String> skip,
    List<String> indexes,
    boolean merge) {
  public static final String NO_MODEL = "none";

  /**
   * Returns the options as the text that {@link IdRecord} hashes. Its format must not change, so
   * that an input which an earlier release has numbered is recognized.
   */
  String identity() {
    return ("LoadOptions[collection=%s, id=%s, firstId=%s, vectors=%s, distance=%s, shardKey=%s, text=%s, "
            + "model=%s, dimensions=%s, language=%s, types=%s, decimal=%s, skip=%s, indexes=%s]%s")
        .formatted(
            collection,
            id,
            firstId,
            vectors,
            distance,
            shardKey,
            texts.isEmpty() ? "null" : String.join(",", texts),
            model,
            dimensions,
            language,
            types,
            decimal,
            skip,
            indexes,
            merge ? " merge" : "");
  }
}
