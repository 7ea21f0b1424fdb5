package io.sampo.storage.text;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.VectorValue;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Inference for clients that send a model and input instead of a vector. Supports only BM25. */
public final class LocalEmbeddingInference {
  private static final Set<String> BM25 = Set.of("bm25", "qdrant/bm25");

  private LocalEmbeddingInference() {}

  /** The role of the input: a document to store, or a query. */
  public enum Use {
    POINT,
    QUERY
  }

  /**
   * Computes the vector of an input.
   *
   * @param text the input, or {@code null} if it is not text
   * @throws RejectedException for unsupported models and invalid options
   */
  public static VectorValue infer(
      String model, @Nullable String text, Map<String, @Nullable Object> options, Use use) {
    if (!BM25.contains(model.toLowerCase(Locale.ROOT))) {
      throw new RejectedException(
          new Rejection.Internal(
              "InferenceService URL not configured - please provide valid address in config"));
    }
    if (text == null) {
      throw new RejectedException(
          new Rejection.BadInput("Only text input is supported for " + model + "."));
    }
    var bm25 = Bm25.of(options);
    return switch (use) {
      case POINT -> bm25.document(text);
      case QUERY -> bm25.query(text);
    };
  }
}
