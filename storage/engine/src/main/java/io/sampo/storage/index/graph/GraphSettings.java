package io.sampo.storage.index.graph;

/**
 * The build parameters of a graph.
 *
 * @param m links per inserted row; a row can accumulate twice as many
 * @param ef candidate list size during insertion ({@code ef_construct})
 * @param coded true to store neighbors' binary-quantized vectors with the links. A search then
 *     makes fewer random reads, but the file grows from a quarter to about 1.6 times the size of
 *     the vectors
 * @param bits quantization bits per dimension, or 0 without quantization
 * @param group hash of a payload field if links join only rows with equal values of it, otherwise 0
 * @param pointByPoint true to insert every row by a graph search, and none in bulk
 */
public record GraphSettings(
    int m, int ef, boolean coded, int bits, int group, boolean pointByPoint) {
  /** Upper limit for {@code m}. More links cost more than they gain on any data. */
  private static final int MAX_LINKS = 512;

  public GraphSettings {
    if (m < 1 || ef < 1) {
      throw new IllegalArgumentException("a graph needs links");
    }
    m = Math.min(m, MAX_LINKS);
  }

  /** Returns the candidate list size: {@code ef}, doubled if 1-bit scores guide the search. */
  int width(int ef) {
    return coded ? (int) Math.min(2L * ef, Integer.MAX_VALUE) : ef;
  }

  /**
   * Returns true if both settings produce the same links, regardless of layout and quantization.
   */
  public boolean producesSameLinksAs(GraphSettings other) {
    return m == other.m
        && ef == other.ef
        && group == other.group
        && pointByPoint == other.pointByPoint;
  }

  int places() {
    return 2 * m;
  }
}
