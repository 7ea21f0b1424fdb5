package io.sampo.storage.quantization;

import java.util.Arrays;

/**
 * The rotation and lookup tables of the query that a thread prepared last. Unless a space is
 * centred, they depend only on the vector, so a search that visits many segments and shards on one
 * thread computes them once.
 */
final class LastQueryTables {
  private static final ThreadLocal<LastQueryTables> OWN =
      ThreadLocal.withInitial(LastQueryTables::new);

  private float[] vector = new float[0];
  private float[] rotated = new float[0];
  private byte[] tables = new byte[0];
  private float step;
  private float offset;

  private LastQueryTables() {}

  static LastQueryTables ofThisThread() {
    return OWN.get();
  }

  /** Fills in the query's tables and returns true, if they were last computed for this vector. */
  boolean restore(float[] wanted, BinaryQuantizedQuery query) {
    if (!Arrays.equals(vector, 0, vector.length, wanted, 0, query.space.centroid().length)) {
      return false;
    }
    System.arraycopy(rotated, 0, query.rotated, 0, rotated.length);
    System.arraycopy(tables, 0, query.tables, 0, tables.length);
    query.step = step;
    query.offset = offset;
    return true;
  }

  void save(float[] prepared, BinaryQuantizedQuery query) {
    int dimension = query.space.centroid().length;
    if (vector.length != dimension) {
      vector = new float[dimension];
      rotated = new float[query.rotated.length];
      tables = new byte[query.tables.length];
    }
    System.arraycopy(prepared, 0, vector, 0, dimension);
    System.arraycopy(query.rotated, 0, rotated, 0, rotated.length);
    System.arraycopy(query.tables, 0, tables, 0, tables.length);
    step = query.step;
    offset = query.offset;
  }
}
