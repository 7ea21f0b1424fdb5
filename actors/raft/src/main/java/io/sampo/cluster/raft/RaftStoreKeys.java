package io.sampo.cluster.raft;

import io.sampo.runtime.ByteWriter;

/** The keys of the Raft store, and their prefixes. Each value starts with a version. */
final class RaftStoreKeys {
  static final byte[] ALL = {'r'};
  static final byte[] IDENTITY = {'r', 'c'};
  static final byte[] VOTING = {'r', 'e'};
  static final byte[] FIRST_MEMBERS = {'r', 'm'};

  /** The term and the vote in it. */
  static final byte[] TERM = {'r', 't'};

  /** The history of the applied entries. */
  static final byte[] HISTORY = {'r', 'h'};

  static final byte[] ENTRIES = {'r', 'l'};
  static final byte[] CHUNKS = {'r', 's'};

  private RaftStoreKeys() {}

  static byte[] entry(long index) {
    return new ByteWriter().raw(ENTRIES).int64(index).toBytes();
  }

  /** Returns the key of one chunk of the snapshot at a log index. */
  static byte[] chunk(long index, int number) {
    return new ByteWriter().raw(CHUNKS).int64(index).int32(number).toBytes();
  }
}
