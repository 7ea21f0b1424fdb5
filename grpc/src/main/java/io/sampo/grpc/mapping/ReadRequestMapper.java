package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.proto.Points;
import io.sampo.storage.model.PayloadSelector;

/** Maps get, scroll and count requests. */
public final class ReadRequestMapper {
  private ReadRequestMapper() {}

  public static PointRead.Retrieve retrieve(Points.GetPoints get) {
    return new PointRead.Retrieve(
        PointIdMapper.ids(get.getIdsList()),
        PointAndFieldSelectorMapper.payload(
            get.hasWithPayload(), get.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(get.hasWithVectors(), get.getWithVectors()),
        get.hasShardKeySelector() ? ShardKeyMapper.selector(get.getShardKeySelector()) : null);
  }

  public static PointRead.Scroll scroll(Points.ScrollPoints scroll) {
    return new PointRead.Scroll(
        scroll.hasOffset() ? PointIdMapper.id(scroll.getOffset()) : null,
        scroll.hasLimit()
            ? RequestOptionsMapper.count(Integer.toUnsignedLong(scroll.getLimit()))
            : null,
        FilterMapper.filter(scroll.hasFilter(), scroll.getFilter()),
        PointAndFieldSelectorMapper.payload(
            scroll.hasWithPayload(), scroll.getWithPayload(), PayloadSelector.ALL),
        PointAndFieldSelectorMapper.vectors(scroll.hasWithVectors(), scroll.getWithVectors()),
        scroll.hasOrderBy() ? QueryMapper.orderBy(scroll.getOrderBy()) : null,
        scroll.hasShardKeySelector()
            ? ShardKeyMapper.selector(scroll.getShardKeySelector())
            : null);
  }

  public static PointRead.Count count(Points.CountPoints count) {
    return new PointRead.Count(
        FilterMapper.filter(count.hasFilter(), count.getFilter()),
        !count.hasExact() || count.getExact(),
        count.hasShardKeySelector() ? ShardKeyMapper.selector(count.getShardKeySelector()) : null);
  }
}
