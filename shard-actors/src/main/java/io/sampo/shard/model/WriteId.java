package io.sampo.shard.model;

import java.util.List;

/**
 * The identity of the part of an update that one shard runs.
 *
 * @param scope the part covers the points that are in all these slices; there are several if a
 *     resharding has split the part again
 * @param chunk 0 for the whole part; from 1 for the leading chunks of a large one
 */
public record WriteId(RequestId request, List<RingSlice> scope, int chunk) {

  public WriteId {
    scope = List.copyOf(scope);
  }

  public WriteId withChunk(int number) {
    return new WriteId(request, scope, number);
  }

  /** Returns true if both ids name the same chunk of the same part of a request. */
  public boolean matches(WriteId other) {
    return request.matches(other.request) && chunk == other.chunk && scope.equals(other.scope);
  }
}
