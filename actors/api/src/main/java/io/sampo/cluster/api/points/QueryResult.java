package io.sampo.cluster.api.points;

import io.sampo.storage.model.ScoredPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of one query of a batch. A query with an error has no hits. */
public record QueryResult(List<ScoredPoint> hits, @Nullable QueryError error) {}
