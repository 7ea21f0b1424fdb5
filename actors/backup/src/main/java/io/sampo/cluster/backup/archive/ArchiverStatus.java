package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.storage.model.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * How current a collection's archive is, as its archiver reports it. The names of the components
 * are sent between peers, and {@link ArchivesApi.Status} describes them.
 */
public record ArchiverStatus(
    String collection,
    @Nullable PeerId peer,
    @Nullable Long ageMillis,
    long intervalMillis,
    @Nullable String error,
    @Nullable String damage) {
  private static final long MAX_AGE_MILLIS = 300_000;

  /** Describes the archive for clients. */
  public ArchivesApi.Status describe() {
    return new ArchivesApi.Status(
        collection,
        peer == null ? null : peer.value(),
        ageMillis == null ? null : ageMillis / 1e3,
        ageMillis == null
            || ageMillis < 0
            || ageMillis > Math.max(MAX_AGE_MILLIS, 2 * intervalMillis),
        error,
        damage,
        intervalMillis / 1e3);
  }
}
