package io.sampo.storage.keyvalue;

import io.sampo.storage.io.StorageFailure;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Signals that a store may lack acknowledged writes. Its files have not been changed. */
public final class LostStoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<StorageFailure> damage;

  public LostStoreException(Path folder, Collection<StorageFailure> damage) {
    super(
        damage.stream()
            .map(StorageFailure::describe)
            .collect(Collectors.joining("; ", folder + " is beyond repair: ", "")));
    this.damage = List.copyOf(damage);
  }

  public List<StorageFailure> damage() {
    return damage;
  }
}
