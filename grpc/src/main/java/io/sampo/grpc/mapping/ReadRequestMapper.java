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
        PointAndFieldSelectorMapper.payloadOf(get, PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectorsOf(get),
        ShardKeyMapper.of(get));
  }

  public static PointRead.Scroll scroll(Points.ScrollPoints scroll) {
    return new PointRead.Scroll(
        scroll.hasOffset() ? PointIdMapper.id(scroll.getOffset()) : null,
        ProtoFields.get(scroll, "limit", Integer.class),
        FilterMapper.of(scroll),
        PointAndFieldSelectorMapper.payloadOf(scroll, PayloadSelector.ALL),
        PointAndFieldSelectorMapper.vectorsOf(scroll),
        scroll.hasOrderBy() ? QueryMapper.orderBy(scroll.getOrderBy()) : null,
        ShardKeyMapper.of(scroll));
  }

  public static PointRead.Count count(Points.CountPoints count) {
    return new PointRead.Count(
        FilterMapper.of(count), !count.hasExact() || count.getExact(), ShardKeyMapper.of(count));
  }
}
