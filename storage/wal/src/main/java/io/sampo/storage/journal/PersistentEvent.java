package io.sampo.storage.journal;

import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/**
 * A persistent actor's event, queued for the WAL. The commit loop serializes it later, directly
 * into its buffer if possible, so events must be immutable.
 */
final class PersistentEvent implements WalSerializableEvent {
  private final ExtendedActorSystem system;
  private final Serialization serialization;
  private final PersistentRepr event;
  private final long timestampMillis;
  private @Nullable Serializer serializer;
  private byte @Nullable [] bytes;

  PersistentEvent(
      ExtendedActorSystem system,
      Serialization serialization,
      PersistentRepr event,
      long timestampMillis) {
    this.system = system;
    this.serialization = serialization;
    this.event = event;
    this.timestampMillis = timestampMillis;
  }

  @Override
  public String persistenceId() {
    return event.persistenceId();
  }

  @Override
  public long sequenceNumber() {
    return event.sequenceNr();
  }

  @Override
  public EventSerializationMetadata meta() throws Exception {
    if (event.metadata().isDefined()) {
      throw new NotSerializableException("this journal does not support events with metadata");
    }
    var found = serializer();
    return new EventSerializationMetadata(
        found.identifier(),
        Serializers.manifestFor(found, event.payload()),
        event.manifest(),
        event.writerUuid(),
        timestampMillis);
  }

  private Serializer serializer() {
    var found = serializer;
    if (found == null) {
      found = serialization.findSerializerFor(event.payload());
      serializer = found;
    }
    return found;
  }

  @Override
  public void writeBody(ByteBuffer out) {
    var found = serializer();
    if (found instanceof ByteBufferSerializer direct) {
      inTransport(() -> {
        direct.toBinary(event.payload(), out);
        return true;
      });
      return;
    }
    var array = bytes;
    if (array == null) {
      array = inTransport(() -> found.toBinary(event.payload()));
      bytes = array;
    }
    out.put(array);
  }

  /** Runs a serializer with Pekko's transport address set, which serializing an ActorRef needs. */
  private <T> T inTransport(scala.Function0<T> call) {
    return Serialization$.MODULE$.withTransportInformation(system, call);
  }
}
