package io.sampo.lifetime;

/**
 * The kinds of query that {@link Queries} draws. {@code CoverageTest} compares them with the API.
 */
enum QueryKind {
  NEAREST,
  NEAREST_MMR,
  NEAREST_RESCORED,
  RECOMMEND,
  DISCOVER,
  CONTEXT,
  RELEVANCE_FEEDBACK,
  ORDERED,
  TEXT,
  SAMPLE,
  FUSE,
  RRF,
  DBSF,
  FORMULA,
  RERANK,
  /** No query, which lists the points by id. */
  NONE
}
