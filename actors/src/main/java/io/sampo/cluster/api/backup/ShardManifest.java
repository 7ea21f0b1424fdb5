package io.sampo.cluster.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a shard on one server. Another server uses this list to build a partial
 * snapshot that contains only the missing files.
 *
 * @param files the keys of the shard's files
 * @param indexes a hash of the payload index definitions, or {@code null} if unknown
 */
public record ShardManifest(Set<String> files, @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String indexes) {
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
