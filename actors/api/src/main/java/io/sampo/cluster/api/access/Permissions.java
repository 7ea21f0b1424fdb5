package io.sampo.cluster.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.ShardKey;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client's rights, in the codes of a token's {@code access} claim.
 *
 * @param global {@code m} or {@code r}; {@code null} if the rights are per collection
 * @param shardKeys by collection; {@code null} unless the client is bound to some
 */
public record Permissions(
    boolean authRequired,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String global,
    Map<String, String> collections,
    @Nullable Map<String, Set<ShardKey>> shardKeys) {

  public static Permissions of(Rights rights, boolean authRequired) {
    return switch (rights) {
      case Rights.Global _ ->
          new Permissions(authRequired, rights.equals(Rights.ALL) ? "m" : "r", Map.of(), null);
      case Rights.PerCollection some ->
          new Permissions(
              authRequired,
              null,
              codes(some),
              some.hasShardKeys() ? new TreeMap<>(some.keys()) : null);
    };
  }

  private static Map<String, String> codes(Rights.PerCollection rights) {
    var codes = new TreeMap<String, String>();
    rights
        .levels()
        .forEach((collection, level) -> {
          boolean bound = rights.keys().containsKey(collection);
          codes.put(
              collection,
              switch (level) {
                case READ -> bound ? "kr" : "r";
                case POINTS -> bound ? "krw" : "prw";
                case ALL -> "rw";
              });
        });
    return codes;
  }
}
