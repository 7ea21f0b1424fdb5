package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.storage.journal.ReplayedEvent;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;

/** Decodes each {@link ReplayedEvent} only when the replica processes it. */
final class LazyWalEventDecoder extends EventAdapter<ReplicaEvent, Object> {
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
    return EventSeq.single(
        (ReplicaEvent) (stored instanceof ReplayedEvent encoded ? encoded.decode() : stored));
  }
}
