package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import java.util.List;
import java.util.Optional;

/**
 * What to embed, and where to store it.
 *
 * @param collection a collection or an alias
 * @param distance the new vector's distance, as the API spells it
 * @param keepHashes keeps the hashes of the texts even if none was edited during the run
 */
public record EmbedOptions(
    String collection,
    TextSource source,
    String model,
    String vector,
    Optional<String> distance,
    Optional<JsonNode> filter,
    int parallel,
    boolean keepHashes) {
  /** Returns the name of the sparse vector that holds each point's {@link TextHash}. */
  String hashVector() {
    return TextSearch.HASH_PREFIX + vector;
  }

  /** Returns the source's payload keys as paths of the API. */
  List<String> paths() {
    return source.keys().stream().map(PayloadKey::path).toList();
  }
}
