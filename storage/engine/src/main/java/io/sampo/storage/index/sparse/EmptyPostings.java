package io.sampo.storage.index.sparse;

record EmptyPostings() implements Postings {
  static final EmptyPostings INSTANCE = new EmptyPostings();

  @Override
  public int count() {
    return 0;
  }

  @Override
  public int row(int position) {
    throw new IndexOutOfBoundsException(position);
  }

  @Override
  public int add(int position, int end, float factor, BlockScores sums) {
    return 0;
  }
}
