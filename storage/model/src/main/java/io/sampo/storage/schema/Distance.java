package io.sampo.storage.schema;

/** The metric by which vectors are compared. */
public enum Distance {
  COSINE,
  EUCLID,
  DOT,
  MANHATTAN;

  /** Returns true if a higher client-facing score is better. */
  public boolean largerIsBetter() {
    return switch (this) {
      case COSINE, DOT -> true;
      case EUCLID, MANHATTAN -> false;
    };
  }
}
