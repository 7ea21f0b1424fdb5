package io.sampo.cluster.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a shard on one server. Another server uses this list to build a partial
 * snapshot that contains only the missing files.
 *
 * @param files the keys of the shard's files
 * @param indexes a hash of the payload index definitions, or {@code null} if unknown
 * @param data a hash of the keys of all files but the payload indexes, or {@code null} if unknown
 */
public record ShardManifest(
    Set<String> files,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String indexes,
    @Nullable String data) {
  public ShardManifest {
    files = Set.copyOf(files);
  }

  /**
   * Returns true if this shard already matches {@code source}, so that no partial snapshot is
   * needed. It may have built the payload indexes that a snapshot with deleted data omits.
   */
  public boolean isUpToDateWith(ShardManifest source) {
    boolean hasSameData = files.equals(source.files) || (data != null && data.equals(source.data));
    return hasSameData
        && files.containsAll(source.files)
        && (indexes == null || indexes.equals(source.indexes));
  }
}
