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
 */
public record ShardManifest(
    Set<String> files, @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String indexes) {
  public ShardManifest {
    files = Set.copyOf(files);
  }

  /**
   * Returns true if this shard already matches {@code source}, so that no partial snapshot is
   * needed.
   */
  public boolean isUpToDateWith(ShardManifest source) {
    return files.equals(source.files) && (indexes == null || indexes.equals(source.indexes));
  }
}
