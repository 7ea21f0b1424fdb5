package io.sampo.storage.journal;

import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;

/** A test event with a text body. If {@code broken}, it fails to serialize. */
record TestEvent(String persistenceId, long sequenceNumber, String text, boolean broken)
    implements WalSerializableEvent {

  static TestEvent of(String persistenceId, long sequenceNumber, String text) {
    return new TestEvent(persistenceId, sequenceNumber, text, false);
  }

  /** Returns one single-event atomic write per sequence number, with self-identifying texts. */
  static List<List<WalSerializableEvent>> singles(String persistenceId, long from, long to) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(n -> List.<WalSerializableEvent>of(of(persistenceId, n, text(persistenceId, n))))
        .toList();
  }

  static String text(String persistenceId, long sequenceNumber) {
    return persistenceId + "#" + sequenceNumber;
  }

  @Override
  public EventSerializationMetadata meta() {
    return new EventSerializationMetadata(
        77, "text", "adapter", "writer-1", 1_700_000_000_123L + sequenceNumber);
  }

  @Override
  public void writeBody(ByteBuffer out) throws Exception {
    out.put(text.getBytes(StandardCharsets.UTF_8));
    if (broken) {
      throw new NotSerializableException("broken on purpose");
    }
  }
}
