package io.sampo.lifetime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One operation on points, and what it does.
 *
 * @param changed the number of points that meet its condition, or -1 if it has none
 * @param missesPoint whether it names a point that does not exist
 */
record Update(
    Route route, ObjectNode body, Consumer<Model> effect, int changed, boolean missesPoint) {
  static final int UNCONDITIONAL = -1;

  /** The routes of single operations. Their names in lower case are those in a batch. */
  static final Set<Route> ROUTES = EnumSet.range(Route.UPSERT, Route.CLEAR_PAYLOAD);

  static String nameInBatch(Route route) {
    return route.name().toLowerCase(Locale.ROOT);
  }
}
