package io.sampo.grpc.mapping;

import io.sampo.proto.Points;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ReadRequest;

/** Maps get, scroll and count requests. */
public final class ReadRequestMapper {
  private ReadRequestMapper() {}

  public static ReadRequest.Retrieve retrieve(Points.GetPoints get) {
    return new ReadRequest.Retrieve(
        PointIdMapper.ids(get.getIdsList()),
        PointAndFieldSelectorMapper.payload(
            get.hasWithPayload(), get.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(get.hasWithVectors(), get.getWithVectors()),
        get.hasShardKeySelector() ? ShardKeyMapper.selector(get.getShardKeySelector()) : null);
  }

  public static ReadRequest.Scroll scroll(Points.ScrollPoints scroll) {
    return new ReadRequest.Scroll(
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

  public static ReadRequest.Count count(Points.CountPoints count) {
    return new ReadRequest.Count(
        FilterMapper.filter(count.hasFilter(), count.getFilter()),
        !count.hasExact() || count.getExact(),
        count.hasShardKeySelector() ? ShardKeyMapper.selector(count.getShardKeySelector()) : null);
  }
}
