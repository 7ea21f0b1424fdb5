package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.storage.model.RejectedException;
import java.util.Set;

/**
 * Rejects queries whose {@code lookup_from} or {@code with_lookup} names a forbidden collection.
 */
public final class LookupAccess {
  private LookupAccess() {}

  public static void check(PointRead<?> request, Rights rights) {
    var readable = rights.readable();
    if (readable == null || !(request instanceof PointRead.Search<?> search)) {
      return;
    }
    search.queries().forEach(query -> query.lookups().forEach(name -> require(name, readable)));
    if (search instanceof GroupRequest groups && groups.lookup() != null) {
      require(groups.lookup().collection(), readable);
    }
  }

  private static void require(String collection, Set<String> readable) {
    if (!readable.contains(collection)) {
      throw RejectedException.forbidden("Access to collection " + collection + " is required");
    }
  }
}
