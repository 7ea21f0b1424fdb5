package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.incremental.BackupCalls.FileOffer;
import io.sampo.cluster.backup.incremental.BackupCalls.Wanted;
import io.sampo.cluster.backup.store.SnapshotDirectory;
import io.sampo.cluster.backup.store.SnapshotNames;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Copies the backups, archives and snapshots in this peer's folder to that of another peer, and
 * receives such copies. It works on paths, because the store's folder names are hashes. Methods
 * block.
 */
public record StoreCopier(Path root, TemporaryFiles temporary, PeerTasks peers) {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final String ARCHIVES = BackupRepository.ROOT + "/archives";
  private static final int PIECE_BYTES = 512 << 10;
  private static final int FILES_PER_OFFER = 1000;

  /** Lists the files that are worth keeping, each after those that it refers to. */
  public Stream<Path> files() {
    var snapshotFolders =
        children(root)
            .filter(folder -> !folder.endsWith("lost+found")) // only root may read it
            .flatMap(
                folder -> Stream.concat(Stream.of(folder), children(folder.resolve("shards"))));
    return Stream.of(
            Stream.concat(Stream.of(root), snapshotFolders)
                .flatMap(StoreCopier::children)
                .filter(StoreCopier::isSnapshot),
            below(root.resolve(BackupRepository.POOLS)),
            children(root.resolve(BackupRepository.ROOT))
                .filter(file -> file.toString().endsWith(BackupRepository.SUFFIX)),
            below(root.resolve(ARCHIVES)).filter(file -> !file.toString().endsWith(".new")))
        .flatMap(files -> files)
        .filter(UnpackedSnapshot::canOpen);
  }

  private static Stream<Path> children(Path folder) {
    return ImmutableFileOperations.isFolder(folder)
        ? PortableFileNames.children(folder).stream()
        : Stream.empty();
  }

  /** A chain's folder of chunks sorts before its descriptor. */
  private static Stream<Path> below(Path path) {
    return Stream.concat(Stream.of(path), children(path).flatMap(StoreCopier::below));
  }

  private static boolean isSnapshot(Path file) {
    return file.toString().endsWith(SnapshotNames.SUFFIX);
  }

  /** Returns true if one of the peers sees a file that this one has just written. */
  public boolean isSharedWith(List<PeerId> others) {
    var probe = root.resolve(BackupRepository.ROOT).resolve("probe-" + temporary.ids().get());
    DISK.createFolder(probe.resolveSibling(""));
    DISK.replace(probe, new byte[0]);
    try {
      return others.stream().anyMatch(peer -> offer(peer, List.of(probe)).files().isEmpty());
    } finally {
      DISK.delete(probe);
    }
  }

  /** Returns true if the peer has room for the files that it lacks. */
  public boolean fitsOn(PeerId peer) {
    long bytes = lackedBy(peer).mapToLong(FileOffer::sizeBytes).sum();
    return bytes < offer(peer, List.of()).roomBytes();
  }

  /** Sends the files that the peer lacks. */
  public void copyTo(PeerId peer) {
    lackedBy(peer).forEach(file -> send(peer, file));
  }

  private Stream<FileOffer> lackedBy(PeerId peer) {
    return files()
        .gather(Gatherers.windowFixed(FILES_PER_OFFER))
        .flatMap(batch -> offer(peer, batch).files().stream());
  }

  private Wanted offer(PeerId peer, List<Path> files) {
    var offers = files.stream().filter(DISK::exists).map(this::describe).toList();
    return peers.await(peer, BackupCalls.OFFER, new BackupCalls.Offer(offers));
  }

  private FileOffer describe(Path file) {
    var names = new ArrayDeque<String>();
    for (var at = file; !at.equals(root); at = Objects.requireNonNull(at.getParent())) {
      names.addFirst(PortableFileNames.name(at));
    }
    return new FileOffer(
        peers.self(),
        String.join("/", names),
        UnpackedSnapshot.at(file)
            .map(UnpackedSnapshot::sizeBytes)
            .orElseGet(() -> ImmutableFileOperations.size(file)),
        ImmutableFileOperations.modified(file).toEpochMilli());
  }

  private void send(PeerId peer, FileOffer offer) {
    var file = resolve(offer.path());
    var sidecar = resolve(offer.path() + SnapshotDirectory.CHECKSUM);
    try (var in = UnpackedSnapshot.open(file)) {
      var checksum = DISK.exists(sidecar) ? DISK.read(sidecar) : null;
      boolean isLast = false;
      for (long offset = 0; !isLast; offset += PIECE_BYTES) {
        var bytes = in.readNBytes(PIECE_BYTES);
        isLast = bytes.length < PIECE_BYTES;
        var piece = new BackupCalls.Piece(offer, offset, bytes, isLast, checksum);
        peers.await(peer, BackupCalls.PIECE, piece);
      }
    } catch (IOException | StorageException e) {
      if (DISK.exists(file)) { // otherwise it has expired meanwhile
        throw e instanceof IOException io ? StorageException.of(file, io) : (StorageException) e;
      }
    }
  }

  /** Answers an offer. A peer that keeps its backups in a bucket has no room for any file. */
  Wanted select(BackupCalls.Offer offer, boolean isLocal) {
    return new Wanted(
        offer.files().stream().filter(file -> destination(file).isPresent()).toList(),
        isLocal ? DiskBudget.of(temporary.folder()).room(DiskBudget.Use.BULK) : 0);
  }

  /**
   * Returns where another peer's file belongs, unless it is there. Only the files of archives
   * change. Two peers' snapshots of one second can have the same name, so the sender's id is added.
   */
  private Optional<String> destination(FileOffer offer) {
    var file = resolve(offer.path());
    if (!DISK.exists(file)) {
      return Optional.of(offer.path());
    }
    long newerMillis =
        offer.modifiedMillis() - ImmutableFileOperations.modified(file).toEpochMilli();
    if (!isSnapshot(file)) {
      return Optional.of(offer.path()).filter(path -> path.startsWith(ARCHIVES) && newerMillis > 0);
    }
    var renamed = offer.path().replaceFirst("\\.snapshot$", "-" + offer.sender() + "$0");
    return Optional.of(renamed).filter(_ -> newerMillis != 0 && !DISK.exists(resolve(renamed)));
  }

  /** Appends to the sender's temporary file, and publishes that with the last piece. */
  void receive(BackupCalls.Piece piece) {
    var offer = piece.file();
    var draft = temporary.of(new UUID(0, offer.sender().value()));
    try (var out = piece.offsetBytes() == 0 ? DISK.create(draft) : DISK.open(draft)) {
      if (out.size() != piece.offsetBytes() || !peers.candidates().contains(peers.self())) {
        throw RejectedException.unavailable("peer " + peers.self() + " has broken off the copy");
      }
      out.write(ByteBuffer.wrap(piece.bytes()), piece.offsetBytes());
    } catch (RuntimeException e) {
      DISK.delete(draft);
      throw e;
    }
    if (piece.last()) {
      var path = destination(offer).orElseThrow();
      DISK.createFolder(resolve(path).resolveSibling(""));
      if (piece.checksum() != null) {
        DISK.replace(resolve(path + SnapshotDirectory.CHECKSUM), piece.checksum());
      }
      ImmutableFileOperations.setModified(draft, Instant.ofEpochMilli(offer.modifiedMillis()));
      ImmutableFileOperations.publish(draft, resolve(path));
    }
  }

  private Path resolve(String path) {
    var file = PortableFileNames.resolve(root, path).normalize();
    if (!file.startsWith(root)) {
      throw new IllegalArgumentException(path + " is outside the store");
    }
    return file;
  }
}
