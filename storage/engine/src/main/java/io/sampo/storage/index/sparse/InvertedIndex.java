package io.sampo.storage.index.sparse;

/** Maps each dimension of sparse vectors to its posting list. Thread-safe. */
public interface InvertedIndex {
  /** Returns the postings of a dimension (unsigned), which may be empty. */
  Postings find(int index);

  /** Returns the number of rows with a non-empty vector. */
  int rows();
}
