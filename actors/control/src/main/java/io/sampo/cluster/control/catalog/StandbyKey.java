package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.Selection;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import java.util.Optional;
import java.util.UUID;

/** A typed key of the cluster metadata, in which a standby keeps its state. */
public record StandbyKey<T>(String name, Class<T> type) {
  private static final String PREFIX = "sampo/standby/";

  public static final StandbyKey<StandbyLink> LINK =
      new StandbyKey<>(PREFIX + "link", StandbyLink.class);
  public static final StandbyKey<Selection> SELECTION =
      new StandbyKey<>(PREFIX + "selection", Selection.class);
  public static final StandbyKey<Promotion> PROMOTION =
      new StandbyKey<>(PREFIX + "promotion", Promotion.class);

  /** When the running switchover began to reject writes here, in this cluster's time. */
  public static final StandbyKey<Long> FENCED_MILLIS =
      new StandbyKey<>(PREFIX + "fenced", Long.class);

  /** A role outlives its link, and then tells where a promoted collection came from. */
  public static StandbyKey<StandbyRole> role(UUID collection) {
    return new StandbyKey<>(PREFIX + "roles/" + collection, StandbyRole.class);
  }

  public static StandbyKey<Checkpoint> checkpoint(UUID collection) {
    return new StandbyKey<>(PREFIX + "checkpoints/" + collection, Checkpoint.class);
  }

  public static StandbyKey<SwitchoverPoint> switchover(UUID collection) {
    return new StandbyKey<>(PREFIX + "switchovers/" + collection, SwitchoverPoint.class);
  }

  public static boolean isOwn(String key) {
    return key.startsWith(PREFIX);
  }

  public Optional<T> get(CatalogState state) {
    return state.value(name, type);
  }

  public CatalogCommand set(T value) {
    return new CatalogCommand.SetKey(name, CatalogCodec.text(value));
  }

  public CatalogCommand remove() {
    return new CatalogCommand.SetKey(name, null);
  }
}
