package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of a scroll and the first id of the next page, which is {@code null} at the end. */
public record ScrollPage(List<PointRecord> points, @Nullable PointId next) {}
