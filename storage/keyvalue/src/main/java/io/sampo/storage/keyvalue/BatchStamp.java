package io.sampo.storage.keyvalue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The last change of every batch of a {@link LevelDbStore}.
 *
 * @param sequence the number of the batch
 * @param digest the {@linkplain EntryChecksums digest} of all other entries after it
 */
record BatchStamp(long sequence, long digest) {
  private static final byte[] KEY = "\0stamp".getBytes(UTF_8);

  static boolean isKey(byte[] key) {
    return Arrays.equals(key, KEY);
  }

  static BatchStamp decode(byte[] value) {
    var bytes = ByteBuffer.wrap(value);
    return new BatchStamp(bytes.getLong(), bytes.getLong());
  }

  KeyValueBatch.Change toChange() {
    var value = ByteBuffer.allocate(2 * Long.BYTES).putLong(sequence).putLong(digest);
    return new KeyValueBatch.Change(KEY, value.array());
  }

  /** Returns the batch that consists of these changes and this stamp. */
  List<KeyValueBatch.Change> endBatch(List<KeyValueBatch.Change> changes) {
    var batch = new ArrayList<>(changes);
    batch.add(toChange());
    return batch;
  }
}
