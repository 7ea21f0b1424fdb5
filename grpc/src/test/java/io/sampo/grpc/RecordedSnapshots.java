package io.sampo.grpc;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A fake that records its requests and always returns the same snapshot. */
final class RecordedSnapshots implements SnapshotsApi {
  private static final SnapshotEntry ONE =
      new SnapshotEntry("one.snapshot", LocalDateTime.of(1970, 1, 2, 0, 0, 1), 7, "ab");

  private final List<String> asked = new CopyOnWriteArrayList<>();

  List<String> asked() {
    return List.copyOf(asked);
  }

  private <T> CompletionStage<T> respond(String request, T response) {
    asked.add(request);
    return CompletableFuture.completedStage(response);
  }

  @Override
  public CompletionStage<List<SnapshotEntry>> list(SnapshotScope scope) {
    return respond("list " + scope, List.of(ONE));
  }

  @Override
  public CompletionStage<SnapshotEntry> create(SnapshotScope scope) {
    return respond("create " + scope, ONE);
  }

  @Override
  public CompletionStage<Download> file(SnapshotScope scope, String name) {
    return respond("file " + scope + " " + name, download());
  }

  @Override
  public CompletionStage<Download> createTemporary(SnapshotScope scope) {
    return respond("pass " + scope, download());
  }

  @Override
  public CompletionStage<ShardManifest> manifest(SnapshotScope.OfShard shard) {
    return respond("manifest " + shard, new ShardManifest(Set.of(), null, null));
  }

  @Override
  public CompletionStage<Optional<Download>> createTemporary(
      SnapshotScope.OfShard shard, ShardManifest known) {
    return respond("pass " + shard + " " + known, Optional.empty());
  }

  @Override
  public CompletionStage<Boolean> follow(
      SnapshotScope.OfShard shard, URI server, @Nullable String apiKey, InetAddress client) {
    return respond("follow " + shard + " " + server, false);
  }

  @Override
  public BackupsApi backups() {
    throw new UnsupportedOperationException("there is no call for them");
  }

  @Override
  public RestoresApi restores() {
    throw new UnsupportedOperationException("there is no call for them");
  }

  @Override
  public ArchivesApi archives() {
    throw new UnsupportedOperationException("there is no call for them");
  }

  private static Download download() {
    return new Download(ONE.name(), 0, InputStream::nullInputStream, null);
  }

  @Override
  public CompletionStage<Boolean> recover(
      SnapshotScope scope, SnapshotSource source, RestoreOptions recovery) {
    return respond("recover " + scope, true);
  }

  @Override
  public CompletionStage<Boolean> delete(SnapshotScope scope, String name) {
    return respond("delete " + scope + " " + name, true);
  }
}
