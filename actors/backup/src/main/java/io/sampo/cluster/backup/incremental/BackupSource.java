package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.incremental.BackupCalls.StoredShard;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.RestoreTarget;
import io.sampo.cluster.backup.snapshot.SnapshotHeaderValidator;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.lang.annotation.Retention;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A backup in this peer's store, for one restore or verification. The peers download and validate
 * its shards in parallel. Methods block.
 */
public final class BackupSource implements RestoreSource {
  /** The shards that a step validates per peer, which downloads two at a time. */
  private static final int SHARDS_PER_PEER = 4;

  private final UUID id;
  private final RestoreEntry.Source.Backup backup;
  private final BackupStaging staging;
  private final BackupContext context;
  private final PeerTasks peers;
  private final boolean restores;
  private final Runnable onDamage;
  private final AtomicBoolean hasReported = new AtomicBoolean();
  private final BackupDescriptor descriptor;
  private final List<RestorePlan> plans = new ArrayList<>();
  private final List<StoredShard> shards = new ArrayList<>();
  private final Map<StoredShard, PeerId> stagedOn = new HashMap<>();

  /**
   * Reads the backup's descriptor.
   *
   * @param restores false for a verification, whose shards are deleted once they are validated
   * @param onDamage runs before the first error that is due to the backup's files
   */
  BackupSource(
      BackupContext context,
      BackupStaging staging,
      UUID id,
      RestoreEntry.Source.Backup backup,
      boolean restores,
      Runnable onDamage) {
    this.context = context;
    this.staging = staging;
    this.id = id;
    this.backup = backup;
    this.restores = restores;
    this.onDamage = onDamage;
    peers = context.peers();
    try {
      descriptor = read(staging.repository(), backup.name(), backup.collections());
      SnapshotHeaderValidator.check(descriptor.header());
    } catch (BadSnapshotException e) {
      throw invalid(e);
    }
    for (var collection : descriptor.collections()) {
      var content = collection.content();
      var plan =
          new RestorePlan(
              Objects.requireNonNullElse(backup.target(), content.name()),
              content,
              plans.size(),
              content.shards());
      plans.add(plan);
      plan.shards().forEach(shard -> shards.add(stored(plan, shard)));
    }
  }

  /** Records that the backup's own content is wrong, which a listing of its files does not show. */
  private RejectedException invalid(BadSnapshotException cause) {
    staging.repository().markDamaged(backup.name());
    report();
    return BackupRepository.broken(backup.name(), cause);
  }

  private RejectedException lacks(String key, String state) {
    report();
    return BackupRepository.broken(
        backup.name(), new BadSnapshotException("its file " + key + " is " + state));
  }

  private void report() {
    if (hasReported.compareAndSet(false, true)) {
      onDamage.run();
    }
  }

  private static BackupDescriptor read(
      BackupRepository repository, String backup, List<String> named) throws BadSnapshotException {
    var file = repository.find(backup).orElseThrow(() -> BackupRepository.notFound(backup));
    var descriptor = repository.read(file).orElseThrow(() -> BackupRepository.notFound(backup));
    var contained = descriptor.collectionNames();
    for (var name : named) {
      if (!contained.contains(name)) {
        throw RejectedException.notFound("Backup %s has no collection %s".formatted(backup, name));
      }
    }
    return descriptor.only(named.isEmpty() ? contained : named);
  }

  /** Makes the checks that need no download, and returns what the backup holds. */
  public VerifiedContent check() {
    try {
      var state = restores && backup.target() == null ? context.state() : CatalogState.EMPTY;
      RestorePlan.check(new SnapshotScope.OfNode(), descriptor.header(), state, true);
    } catch (BadSnapshotException e) {
      throw BackupRepository.broken(backup.name(), e);
    }
    var stored = staging.repository().keys(descriptor.pool());
    var files = files();
    for (var file : files) {
      if (!stored.contains(file.key())) {
        throw lacks(file.key(), "missing");
      }
    }
    return new VerifiedContent(shards.size(), files.size(), descriptor.sizeBytes());
  }

  private List<ShardSnapshotFileEntry> files() {
    try {
      return descriptor.files();
    } catch (BadSnapshotException e) {
      throw invalid(e);
    }
  }

  /** Withdraws earlier findings after a verification has passed; false if there were none. */
  boolean unmarkDamaged() {
    var marked = staging.repository().damagedKeys();
    var own =
        Stream.concat(Stream.of(backup.name()), files().stream().map(ShardSnapshotFileEntry::key))
            .filter(marked::contains)
            .toList();
    own.forEach(staging.repository()::unmarkDamaged);
    return !own.isEmpty();
  }

  /** Returns the collection whose archive has taken the backup. */
  Optional<UUID> archive() {
    return Optional.ofNullable(descriptor.origin()).map(StoredBackup.Origin::archive);
  }

  @Override
  public Outline outline() {
    Map<String, String> aliases = backup.target() == null ? descriptor.aliases() : Map.of();
    return new Outline(id, backup, plans, aliases, Retention.NONE);
  }

  @Override
  public int shardsToValidate() {
    return shards.size();
  }

  @Override
  public int validate(int done) {
    var candidates = peers.candidates();
    int end = Math.min(shards.size(), done + SHARDS_PER_PEER * Math.max(1, candidates.size()));
    var downloads = new ArrayList<CompletableFuture<Void>>();
    for (int i = done; i < end; i++) {
      var shard = shards.get(i);
      var suitable = restores ? likelyReaders(shard).orElse(candidates) : candidates;
      var peer = suitable.isEmpty() ? peers.self() : suitable.get(i % suitable.size());
      stagedOn.put(shard, peer);
      downloads.add(stage(peer, shard));
    }
    PeerTasks.await(Futures.all(downloads));
    return end;
  }

  /** Returns the peers that are likely to need the shard's files, to avoid a second download. */
  private Optional<List<PeerId>> likelyReaders(StoredShard shard) {
    var plan = plans.get(shard.place());
    if (plan.content().foreignPoints()) {
      return Optional.of(List.of(peers.self()));
    }
    return context
        .state()
        .resolve(plan.collection())
        .map(entry -> entry.shards().get(shard.id()))
        .map(
            replicas -> replicas.keySet().stream().map(PeerId::new).filter(peers::canAsk).toList());
  }

  @Override
  public Optional<PeerId> stage(RestorePlan plan, int shard, List<PeerId> holders, boolean isSole) {
    var able = holders.stream().filter(peers::canAsk).toList();
    if (able.isEmpty()) {
      return Optional.empty();
    }
    var stored = stored(plan, shard);
    var holder =
        Optional.ofNullable(stagedOn.get(stored))
            .filter(able::contains)
            .orElseGet(() -> able.get(shard % able.size()));
    PeerTasks.await(stage(holder, stored));
    return Optional.of(holder);
  }

  @Override
  public boolean install(
      RestorePlan plan, int shard, ReplicaId target, PeerId holder, long catalogIndex) {
    var stored = stored(plan, shard);
    PeerTasks.await(stage(holder, stored)); // again if the holder has restarted
    var request =
        new BackupCalls.Install(
            stored, target.collection(), target.shard(), catalogIndex, plan.keepsKeys());
    return peers.await(holder, BackupCalls.INSTALL, request);
  }

  @Override
  public void write(RestorePlan plan, int shard, RestoreTarget target) {
    target.writeFrom(plan, shard, source -> download(plan, source));
  }

  /** Brings a shard's files to this peer, and returns their folder. */
  public Path download(RestorePlan plan, int shard) {
    var stored = stored(plan, shard);
    PeerTasks.await(stage(peers.self(), stored));
    return staging.folder(stored);
  }

  /** Returns the operations that each shard of the first collection has. */
  public Map<Integer, VersionVector> versionVectors() {
    files(); // reports a damaged manifest
    return descriptor.collections().getFirst().versionVectors();
  }

  private StoredShard stored(RestorePlan plan, int shard) {
    var manifest =
        Objects.requireNonNull(descriptor.collections().get(plan.place()).manifests().get(shard));
    return new StoredShard(
        id,
        peers.self(),
        backup.name(),
        descriptor.pool(),
        plan.place(),
        shard,
        manifest,
        NewVector.of(plan.content().config().params()),
        descriptor.keys() == Keys.BY_ID);
  }

  private CompletableFuture<Void> stage(PeerId peer, StoredShard shard) {
    return peers
        .ask(peer, BackupCalls.STAGE, new BackupCalls.Stage(shard, restores))
        .handleAsync(
            (damaged, failure) -> {
              if (failure != null) {
                var cause = Futures.cause(failure);
                if (BackupRepository.isBroken(backup.name(), cause)) {
                  staging.repository().markDamaged(backup.name());
                  report();
                }
                throw new CompletionException(cause);
              }
              damaged.keys().forEach(staging.repository()::markDamaged);
              if (!damaged.keys().isEmpty()) {
                throw lacks(damaged.keys().getFirst(), "damaged");
              }
              return null;
            },
            context.shortTasks());
  }

  /**
   * Asks all peers, because another one may have begun the restore. One that is down deletes its
   * copies at its start.
   */
  @Override
  public void close() {
    staging.discard(id);
    peers.askOthers(BackupCalls.DISCARD, new BackupCalls.Discard(id));
  }
}
