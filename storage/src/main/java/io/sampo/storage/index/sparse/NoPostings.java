package io.sampo.storage.index.sparse;

/** The empty posting list. */
record NoPostings() implements Postings {
  static final NoPostings INSTANCE = new NoPostings();

  @Override
  public int count() {
    return 0;
  }

  @Override
  public int row(int position) {
    throw new IndexOutOfBoundsException(position);
  }

  @Override
  public int add(int position, int end, float factor, float[] sums, int first) {
    return 0;
  }
}
