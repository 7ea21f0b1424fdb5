package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftStoreInitializer;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and replaces a peer's membership in the Raft store while Raft is not running. Each change
 * is one durable batch, so a crash leaves the old membership or the new one.
 *
 * <pre>
 * l → the {@link Lineage}     x key → the value of that key before the peer was detached
 * </pre>
 *
 * <p>A member that starts standalone is <i>detached</i>: it goes on in a successor of its cluster,
 * and saves its log, votes and metadata so that it can go back.
 */
public record MembershipStore(KeyValueStore store) {
  private static final byte[] LINEAGE = {'l'};
  private static final byte SAVED = 'x';

  /** Returns the folder of the Raft store in a storage folder. */
  public static Path folder(Path storage) {
    return storage.resolve("raft");
  }

  /** Returns the current membership, or empty if Raft has never run here. */
  public Optional<StoredMembership> read() {
    return read(store);
  }

  /** Returns the membership that a detached peer has saved. */
  public Optional<StoredMembership> readSaved() {
    return read(new SavedView(store));
  }

  public boolean hasSaved() {
    return RaftStoreInitializer.storedMember(new SavedView(store)).isPresent();
  }

  private static Optional<StoredMembership> read(KeyValueStore from) {
    return RaftStoreInitializer.storedMember(from)
        .map(stored -> {
          var visible = new MetadataStore(from).loadVisible();
          var lineage =
              Optional.ofNullable(from.get(LINEAGE))
                  .map(bytes -> RaftLogEntryCodec.read(bytes, Lineage.class))
                  .orElseGet(() -> Lineage.of(stored.cluster()));
          var history = RaftStoreInitializer.storedHistory(from, visible.applied());
          return new StoredMembership(stored.self(), lineage, visible.state(), history);
        });
  }

  /** Makes this peer the only member of a new cluster without metadata. */
  public void found(MemberId member, UUID cluster) {
    RaftStoreInitializer.reset(store, new RaftStartMode.Bootstrap(member, cluster));
  }

  /** Gives up the log and the metadata, and becomes a member that has just been admitted. */
  public void join(MemberId member, MemberId leader, Lineage lineage, PeerRegistry peers) {
    change(batch -> {
      new MetadataStore(batch).admit(new JoiningPeerInitialState(member.value(), peers));
      RaftStoreInitializer.reset(
          batch, new RaftStartMode.Joiner(member, lineage.cluster(), leader));
      batch.changes.put(LINEAGE, RaftLogEntryCodec.bytes(lineage, Lineage.class));
    });
  }

  /**
   * Makes this peer the only member, with the metadata that it has applied.
   *
   * @param cluster the id of the successor, or the current id to repair a cluster of one
   * @param metadata receives the new state
   */
  public void reinit(UUID cluster, ClusterStateHolder metadata) {
    change(batch -> reinit(batch, cluster, metadata));
  }

  /** Saves the current membership, and then does what {@link #reinit} does. */
  public void detach(UUID successor, ClusterStateHolder metadata) {
    change(batch -> {
      scanCurrent((key, value) -> batch.changes.put(SavedView.key(key), value));
      reinit(batch, successor, metadata);
    });
  }

  private void reinit(Transaction batch, UUID cluster, ClusterStateHolder metadata) {
    var before = read().orElseThrow();
    var lineage =
        cluster.equals(before.cluster())
            ? before.lineage()
            : before.lineage().succeededBy(cluster, before.state());
    var peers = before.state().peers();
    var self = before.member().peer();
    var member = MemberId.of(self, peers.nextJoinNumber(self));
    var machine = new MetadataStateMachine(batch, metadata);
    machine.replace(before.state().with(peers.only(member)));
    RaftStoreInitializer.reinit(batch, member, cluster, machine);
    batch.changes.put(LINEAGE, RaftLogEntryCodec.bytes(lineage, Lineage.class));
  }

  /** Replaces the current membership by the saved one. */
  public void restoreSaved() {
    change(batch -> {
      scanCurrent((key, _) -> batch.changes.delete(key));
      new SavedView(store).scan(new byte[0], batch.changes::put);
    });
  }

  /** Deletes the saved membership, if there is one. */
  public void dropSaved() {
    change(_ -> {});
  }

  private void scanCurrent(BiConsumer<byte[], byte[]> visitor) {
    store.scan(
        new byte[0],
        (key, value) -> {
          if (key[0] != SAVED) {
            visitor.accept(key, value);
          }
        });
  }

  /** Deletes the saved membership and runs the steps, in one batch. */
  private void change(Consumer<Transaction> steps) {
    var changes = new KeyValueBatch();
    store.scan(new byte[] {SAVED}, (key, _) -> changes.delete(key));
    steps.accept(new Transaction(store, changes));
    if (!changes.isEmpty()) {
      store.write(changes, true);
    }
  }

  /** Collects writes in one batch. Reads do not see them. */
  private record Transaction(KeyValueStore store, KeyValueBatch changes) implements KeyValueStore {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return store.get(key);
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
      store.scan(prefix, visitor);
    }

    @Override
    public void write(KeyValueBatch more, boolean sync) {
      for (var change : more.list()) {
        var value = change.value();
        var _ = value == null ? changes.delete(change.key()) : changes.put(change.key(), value);
      }
    }

    @Override
    public void close() {}
  }

  /** The saved keys under their original names. Read-only. */
  private record SavedView(KeyValueStore store) implements KeyValueStore {
    static byte[] key(byte[] original) {
      return ByteBuffer.allocate(1 + original.length).put(SAVED).put(original).array();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      return store.get(key(key));
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
      store.scan(
          key(prefix),
          (key, value) -> visitor.accept(Arrays.copyOfRange(key, 1, key.length), value));
    }

    @Override
    public void write(KeyValueBatch changes, boolean sync) {
      throw new UnsupportedOperationException("the saved membership is read-only");
    }

    @Override
    public void close() {}
  }
}
