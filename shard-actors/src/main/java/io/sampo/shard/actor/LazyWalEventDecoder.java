package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.journal.ReplayedEvent;
import java.util.function.LongSupplier;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;

/**
 * Decodes each {@link ReplayedEvent} only when the replica processes it. A lost event fails the
 * replay, unless it is flushed.
 */
final class LazyWalEventDecoder extends EventAdapter<ReplicaEvent, Object> {
  private final LongSupplier lastFlushed;

  LazyWalEventDecoder(LongSupplier lastFlushed) {
    this.lastFlushed = lastFlushed;
  }

  @Override
  public Object toJournal(ReplicaEvent event) {
    return event;
  }

  @Override
  public String manifest(ReplicaEvent event) {
    return "";
  }

  @Override
  public EventSeq<ReplicaEvent> fromJournal(Object stored, String manifest) {
    return switch (stored) {
      case ReplayedEvent.Lost lost when lost.sequenceNumber() <= lastFlushed.getAsLong() ->
          EventSeq.empty();
      case ReplayedEvent.Lost lost -> throw new StorageException(lost.damage());
      case ReplayedEvent encoded -> EventSeq.single((ReplicaEvent) encoded.decode());
      default -> EventSeq.single((ReplicaEvent) stored);
    };
  }
}
