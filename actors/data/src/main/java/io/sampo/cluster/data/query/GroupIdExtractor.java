package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PayloadPathEvaluator;
import java.util.LinkedHashSet;
import java.util.Set;

/** Extracts a point's group ids: one for each string or integer at the {@code group_by} path. */
final class GroupIdExtractor {
  private final PayloadPathEvaluator path;

  GroupIdExtractor(JsonPath groupBy) {
    path = new PayloadPathEvaluator(groupBy);
  }

  /**
   * Returns the group ids in a payload. Returns an empty set if any value at the path is neither a
   * string nor an integer.
   */
  Set<PointGroup.Id> of(Payload payload) {
    var ids = new LinkedHashSet<PointGroup.Id>();
    var outcome = path.visit(payload.cbor(), 0, (bytes, at) -> !addAll(bytes, at, ids));
    return outcome == PayloadPathEvaluator.Outcome.STOPPED ? Set.of() : ids;
  }

  /**
   * Adds the CBOR value at offset {@code at} to {@code ids}; for an array, adds each element.
   * Returns false if a value is not a valid group id.
   */
  private static boolean addAll(byte[] bytes, int at, Set<PointGroup.Id> ids) {
    if (!Cbor.isArray(bytes, at)) {
      return add(bytes, at, ids);
    }
    int element = Cbor.content(bytes, at);
    for (int i = Cbor.count(bytes, at); i > 0; i--) {
      if (!add(bytes, element, ids)) {
        return false;
      }
      element = Cbor.skip(bytes, element);
    }
    return true;
  }

  private static boolean add(byte[] bytes, int at, Set<PointGroup.Id> ids) {
    switch (Cbor.type(bytes, at)) {
      case STRING -> ids.add(new PointGroup.Id.Text(Cbor.string(bytes, at)));
      case INTEGER -> ids.add(new PointGroup.Id.Int(Cbor.integer(bytes, at)));
      case UNSIGNED -> ids.add(new PointGroup.Id.Unsigned(Cbor.integer(bytes, at)));
      case REAL, BOOL, NULL, ARRAY, MAP -> {
        return false;
      }
    }
    return true;
  }
}
