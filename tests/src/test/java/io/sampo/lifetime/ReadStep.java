package io.sampo.lifetime;

/** The reads of a {@link Race}. {@code CoverageTest} compares them with the API. */
enum ReadStep {
  RETRIEVE(Route.RETRIEVE),
  RETRIEVE_ONE(Route.GET_POINT),
  SCROLL(Route.SCROLL),
  SCROLL_ORDERED(Route.SCROLL),
  COUNT(Route.COUNT),
  FACET(Route.FACET),
  MATRIX(Route.MATRIX_PAIRS),
  MATRIX_OFFSETS(Route.MATRIX_OFFSETS),
  QUERY(Route.QUERY),
  QUERY_BATCH(Route.QUERY_BATCH),
  GROUP(Route.QUERY_GROUPS),
  SEARCH(Route.SEARCH),
  SEARCH_BATCH(Route.SEARCH_BATCH),
  SEARCH_GROUPS(Route.SEARCH_GROUPS),
  RECOMMEND(Route.RECOMMEND),
  RECOMMEND_BATCH(Route.RECOMMEND_BATCH),
  RECOMMEND_GROUPS(Route.RECOMMEND_GROUPS),
  DISCOVER(Route.DISCOVER),
  DISCOVER_BATCH(Route.DISCOVER_BATCH);

  final Route route;

  ReadStep(Route route) {
    this.route = route;
  }
}
