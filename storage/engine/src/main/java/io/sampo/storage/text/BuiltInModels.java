package io.sampo.storage.text;

import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.util.Locale;
import java.util.Set;

/** The models that the server computes itself: only BM25. */
public final class BuiltInModels {
  private static final Set<String> BM25 = Set.of("bm25", "qdrant/bm25");

  private BuiltInModels() {}

  /**
   * Returns the vector of an input for a built-in model, and a pending vector for any other.
   *
   * @throws RejectedException if a built-in model does not take the input or its options
   */
  public static VectorValue embed(InferenceInput input, InferenceInput.Use use) {
    if (!BM25.contains(input.model().toLowerCase(Locale.ROOT))) {
      return new VectorValue.Pending(input);
    }
    var text = input.requireText();
    var bm25 = Bm25.of(input.options());
    return switch (use) {
      case POINT -> bm25.document(text);
      case QUERY -> bm25.query(text);
    };
  }
}
