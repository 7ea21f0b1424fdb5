package io.sampo.cluster.raft;

import java.nio.ByteBuffer;

/**
 * Key layout of the Raft store. Each key is 'r' followed by: 'c' (identity), 'e' (voting flag), 'm'
 * (initial members), 't' (term and vote), 'h' (applied history), 'l' + index (log entry) or 's' +
 * index + number (snapshot chunk). Values start with a version.
 */
final class RaftStoreKeys {
  static final byte PREFIX = 'r';

  private static final byte ENTRY = 'l';
  private static final byte CHUNK = 's';
  private static final int INDEX_AT = 2;
  private static final int NUMBER_AT = INDEX_AT + Long.BYTES;

  private RaftStoreKeys() {}

  static byte[] all() {
    return new byte[] {PREFIX};
  }

  static byte[] identity() {
    return new byte[] {PREFIX, 'c'};
  }

  static byte[] voting() {
    return new byte[] {PREFIX, 'e'};
  }

  static byte[] firstMembers() {
    return new byte[] {PREFIX, 'm'};
  }

  static byte[] term() {
    return new byte[] {PREFIX, 't'};
  }

  static byte[] history() {
    return new byte[] {PREFIX, 'h'};
  }

  static byte[] entries() {
    return new byte[] {PREFIX, ENTRY};
  }

  static byte[] entry(long index) {
    return ByteBuffer.allocate(NUMBER_AT).put(PREFIX).put(ENTRY).putLong(index).array();
  }

  static byte[] chunks() {
    return new byte[] {PREFIX, CHUNK};
  }

  static byte[] chunk(long index, int number) {
    return ByteBuffer.allocate(NUMBER_AT + Integer.BYTES)
        .put(PREFIX)
        .put(CHUNK)
        .putLong(index)
        .putInt(number)
        .array();
  }
}
