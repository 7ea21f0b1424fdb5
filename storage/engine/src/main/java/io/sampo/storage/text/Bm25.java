package io.sampo.storage.text;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/**
 * Embeds texts as sparse vectors whose dot product is the BM25 score, once IDF is applied.
 * Immutable.
 *
 * @param k term frequency saturation (k1)
 * @param b document length normalization, 0 to 1
 * @param averageLength the average document length in tokens
 */
public record Bm25(TextAnalyzer analysis, double k, double b, double averageLength) {
  public Bm25 {
    check("k", k, k >= 0, "non-negative");
    check("b", b, b >= 0 && b <= 1, "in [0.0, 1.0]");
    check("avg_len", averageLength, averageLength > 0, "positive");
  }

  private static void check(String name, double value, boolean isRight, String rule) {
    if (!isRight || Double.isInfinite(value)) {
      var given = value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
      throw RejectedException.badInput(
          "BM25 " + name + " must be finite and " + rule + ", got " + given);
    }
  }

  /** Returns a document's vector of BM25 term weights. */
  public VectorValue.Sparse document(String text) {
    var counts = new TreeMap<Integer, Integer>(Integer::compareUnsigned);
    analysis.document(text, (token, _) -> counts.merge(number(token), 1, Integer::sum));
    int length = counts.values().stream().mapToInt(Integer::intValue).sum();
    double norm = k * (1 - b + b * length / averageLength);
    return vector(counts, count -> count * (k + 1) / (count + norm));
  }

  /** Returns a query's vector, with weight 1 for each distinct term. */
  public VectorValue.Sparse query(String text) {
    var terms = new TreeMap<Integer, Integer>(Integer::compareUnsigned);
    analysis.query(text).forEach(token -> terms.put(number(token), 1));
    return vector(terms, _ -> 1);
  }

  private static VectorValue.Sparse vector(
      Map<Integer, Integer> counts, IntToDoubleFunction weight) {
    var indices = new int[counts.size()];
    var values = new float[indices.length];
    int i = 0;
    for (var term : counts.entrySet()) {
      indices[i] = term.getKey();
      values[i++] = (float) weight.applyAsDouble(term.getValue());
    }
    return new VectorValue.Sparse(indices, values);
  }

  /**
   * Returns a token's index in the sparse vector. The index is the token's MurmurHash3, to match
   * the vectors that clients compute.
   */
  private static int number(String token) {
    byte[] utf8 = token.getBytes(StandardCharsets.UTF_8);
    return Math.abs(StringHelper.murmurhash3_x86_32(utf8, 0, utf8.length, 0));
  }

  /** Creates a model from client options, with defaults for missing ones. */
  public static Bm25 of(Map<String, @Nullable Object> options) {
    return new Bm25Options(options).read();
  }
}
