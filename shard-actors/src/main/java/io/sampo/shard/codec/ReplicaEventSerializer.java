package io.sampo.shard.codec;

import io.sampo.runtime.ByteReader;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.Adopted;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaEvent.RestartedEmpty;
import io.sampo.shard.model.ReplicaEvent.StateChanged;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.journal.ReplayedEvent;
import io.sampo.storage.operation.OperationCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Pekko serializer for replica events in the WAL. Operations are written directly into the
 * journal's buffer. The serializer manifest identifies the event type: {@code o} is an operation,
 * {@code t} one that follows its tag, {@code s} a state change, {@code a} a version vector merged
 * from another replica, and {@code n} a restart without data.
 */
public final class ReplicaEventSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer, ReplayedEvent.Deferring {
  private static final int IDENTIFIER = 7_301;
  private static final String OPERATION = "o";
  private static final String TAGGED_OPERATION = "t";
  private static final String STATE = "s";
  private static final String ADOPTED = "a";
  private static final String RESTARTED_EMPTY = "n";
  private static final int FIRST_BUFFER_BYTES = 1 << 16;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object event) {
    return switch ((ReplicaEvent) event) {
      case OperationLogged logged ->
          logged.tag().equals(WriteTag.NONE) ? OPERATION : TAGGED_OPERATION;
      case StateChanged _ -> STATE;
      case Adopted _ -> ADOPTED;
      case RestartedEmpty _ -> RESTARTED_EMPTY;
    };
  }

  @Override
  public byte[] toBinary(Object event) {
    return OperationCodec.bytes(FIRST_BUFFER_BYTES, buffer -> toBinary(event, buffer));
  }

  @Override
  public void toBinary(Object event, ByteBuffer buffer) {
    buffer.order(ByteOrder.LITTLE_ENDIAN);
    switch ((ReplicaEvent) event) {
      case OperationLogged(var operation, var stamp, var update, var tag) -> {
        if (!tag.equals(WriteTag.NONE)) {
          ReceiptCodec.putTag(buffer, tag);
        }
        OperationCodec.write(update, stamp, operation, buffer);
      }
      case StateChanged(var operation, var from, var to) ->
          buffer.putLong(operation).put(from.code()).put(to.code());
      case RestartedEmpty(var operation) -> buffer.putLong(operation);
      case Adopted(var operation, var versionVector, var latestHlt) -> {
        buffer.putLong(operation).putLong(latestHlt);
        buffer.put(VersionVectorCodec.write(versionVector));
      }
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }

  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) {
    buffer.order(ByteOrder.LITTLE_ENDIAN);
    return switch (manifest) {
      case OPERATION, TAGGED_OPERATION -> {
        var tag = manifest.equals(OPERATION) ? WriteTag.NONE : ReceiptCodec.readTag(buffer);
        var logged = OperationCodec.read(buffer);
        yield new OperationLogged(logged.number(), logged.stamp(), logged.operation(), tag);
      }
      case STATE ->
          new StateChanged(
              buffer.getLong(),
              ReplicaState.ofCode(buffer.get()),
              ReplicaState.ofCode(buffer.get()));
      case ADOPTED -> {
        long operation = buffer.getLong();
        long latestHlt = buffer.getLong();
        yield new Adopted(operation, VersionVectorCodec.read(new ByteReader(buffer)), latestHlt);
      }
      case RESTARTED_EMPTY -> new RestartedEmpty(buffer.getLong());
      default -> throw new IllegalArgumentException("unknown kind of replica event: " + manifest);
    };
  }
}
