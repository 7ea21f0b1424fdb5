package io.sampo.cluster.standby;

import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A way in which a standby differs from its source, apart from its lag.
 *
 * @param name the collection or alias
 * @param remedy what an operator must do; {@code null} if the difference ends by itself, or with
 *     the remedy of another
 */
public record Difference(Kind kind, String name, String description, @Nullable String remedy) {
  private static final int MAX_SUMMARIZED = 3;

  public enum Kind {
    /** Only one site has the collection, or the sites have different ones under its name. */
    COLLECTION,
    /** The collection's vectors, payload indexes, shard keys or settings differ. */
    DEFINITION,
    /**
     * A shard key has fewer replicas than on the source. This does not affect what clients read.
     */
    REPLICAS,
    ALIAS,
    POINTS
  }

  StandbyStatus.Difference describe() {
    return new StandbyStatus.Difference(
        kind.name().toLowerCase(Locale.ROOT), name, description, remedy);
  }

  /** Rejects a switchover if any of the differences changes what clients read. */
  static void checkSwitchover(List<Difference> differences) {
    var visible = differences.stream().filter(one -> one.kind() != Kind.REPLICAS).toList();
    if (!visible.isEmpty()) {
      throw RejectedException.badRequest(
          visible.stream()
              .limit(MAX_SUMMARIZED)
              .map(one -> one.description() + (one.remedy() == null ? "" : ". " + one.remedy()))
              .collect(
                  Collectors.joining(
                      ". ",
                      "A switchover would change what clients read. ",
                      visible.size() > MAX_SUMMARIZED
                          ? ". `sampo status` shows %d more differences"
                              .formatted(visible.size() - MAX_SUMMARIZED)
                          : "")));
    }
  }
}
