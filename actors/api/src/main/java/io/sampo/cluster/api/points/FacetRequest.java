package io.sampo.cluster.api.points;

import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardKeySelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to count points per value of an indexed field. */
public record FacetRequest(
    JsonPath key, int limit, @Nullable Filter filter, @Nullable ShardKeySelector shardKey)
    implements PointRead<List<FacetHit>> {}
