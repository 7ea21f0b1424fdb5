package io.sampo.storage.journal;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;

/** A write batch for the LevelDB of a {@link LogIndex}. */
final class WalIndexWriteBatch implements AutoCloseable {
  private final DB db;
  private final Runnable force;
  private final Set<PersistenceIdSequenceNumbers> touched = new LinkedHashSet<>();
  private WriteBatch batch;
  private boolean empty = true;

  /** Creates an empty batch; {@code force} makes all earlier writes durable. */
  WalIndexWriteBatch(DB db, Runnable force) {
    this.db = db;
    this.force = force;
    this.batch = db.createWriteBatch();
  }

  void put(byte[] key, byte[] value) {
    batch.put(key, value);
    empty = false;
  }

  void delete(byte[] key) {
    batch.delete(key);
    empty = false;
  }

  /** Marks a replica's sequence number watermarks as changed, so that this batch writes them. */
  void touch(PersistenceIdSequenceNumbers state) {
    touched.add(state);
  }

  /** Writes pending changes without syncing, which makes them readable and frees their memory. */
  void flush() {
    if (!empty) {
      db.write(batch);
      close();
      batch = db.createWriteBatch();
      empty = true;
    }
  }

  void finish(boolean sync) {
    for (PersistenceIdSequenceNumbers state : touched) {
      put(WalIndexCodec.pidKey(WalIndexCodec.STATE, state.number), WalIndexCodec.bytesOf(state));
    }
    if (sync) {
      force.run();
    }
    db.write(batch, new WriteOptions().sync(sync));
  }

  @Override
  public void close() {
    try {
      batch.close();
    } catch (IOException e) {
      throw new DBException(e);
    }
  }
}
