package io.sampo.storage.shard;

import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Summary statistics of one shard.
 *
 * @param optimizerError the error of the last merge, or {@code null}
 * @param indexedPoints per payload index, the points with at least one indexed value
 * @param deferred points whose latest version is hidden until it is indexed
 * @param vectorBytes estimated size of live vectors
 * @param payloadBytes estimated size of live payloads
 */
public record ShardInfo(
    CollectionInfo.Status status,
    @Nullable String optimizerError,
    long points,
    long indexedVectors,
    int segments,
    Map<JsonPath, Long> indexedPoints,
    long deferred,
    long vectorBytes,
    long payloadBytes,
    IndexCheck indexCheck) {

  public ShardStatusAndSize summary() {
    return new ShardStatusAndSize(status, points, vectorBytes + payloadBytes);
  }
}
