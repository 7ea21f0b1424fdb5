package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of a scroll and the first id of the next page, which is {@code null} at the end. */
public record ScrollPage(List<PointRecord> points, @Nullable PointId next) {}
