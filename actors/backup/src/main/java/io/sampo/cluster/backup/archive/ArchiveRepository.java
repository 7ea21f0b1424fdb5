package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.store.JsonChecksum;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chains in this peer's store. Each collection has a folder, so that its chains are found
 * without listing the others. Methods block.
 *
 * @param roomBytes returns how many more bytes the store may take
 */
public record ArchiveRepository(SnapshotStore store, MemoryBudget memory, LongSupplier roomBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRepository.class);
  private static final String ROOT = "backups/archives";
  private static final String SUFFIX = ".json";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /**
   * The most requests to the store at once. Running them in parallel hides a bucket's latency when
   * there are many chains or chunks.
   */
  static final int MAX_CONCURRENT_READS = 16;

  /** The heap that a chunk takes while it is read and decoded, in multiples of its size. */
  static final int DECODED_FACTOR = 3;

  /** The file that describes a chain. */
  record Descriptor(UUID collection, UUID chain, StoredFile file) {}

  /** A collection's valid chains by their files, and the descriptors that cannot be used. */
  record Listing(Map<StoredFile, Chain> valid, List<Descriptor> damaged) {
    static final Listing EMPTY = new Listing(Map.of(), List.of());

    /** Returns the valid chains, oldest first. */
    List<Chain> chains() {
      return valid.values().stream().sorted(Chain.BY_SUCCESSION).toList();
    }

    /** Returns the backups that the valid chains need. */
    Set<String> bases() {
      return valid.values().stream()
          .flatMap(chain -> chain.bases().stream())
          .map(Chain.Base::backup)
          .collect(Collectors.toSet());
    }
  }

  ChunkRepository chunks() {
    return new ChunkRepository(this);
  }

  /** Reads the valid chains, except for those with a known id. */
  List<Chain> chains(Set<UUID> known) {
    return chains(
        store.listFolders(ROOT).stream().flatMap(name -> parseId(name).stream()).toList(), known);
  }

  /** Reads the valid chains of some collections, except for those with a known id. */
  List<Chain> chains(Collection<UUID> collections, Set<UUID> known) {
    return read(
        collections.stream()
            .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_READS, this::descriptorsOf))
            .flatMap(List::stream)
            .filter(descriptor -> !known.contains(descriptor.chain()))
            .toList());
  }

  /** Reads a collection's valid chains, oldest first. */
  List<Chain> chainsOf(UUID collection) {
    return read(descriptorsOf(collection));
  }

  Listing list(UUID collection) {
    return list(collection, Listing.EMPTY);
  }

  /**
   * Lists a collection's chains. A descriptor is not read again if the store's tag for it is the
   * same as in the earlier listing.
   */
  Listing list(UUID collection, Listing earlier) {
    var valid = new LinkedHashMap<StoredFile, Chain>();
    var damaged = new ArrayList<Descriptor>();
    for (var descriptor : descriptorsOf(collection)) {
      var file = descriptor.file();
      Optional.ofNullable(file.tag() == null ? null : earlier.valid().get(file))
          .or(() -> readIfValid(descriptor))
          .ifPresentOrElse(chain -> valid.put(file, chain), () -> damaged.add(descriptor));
    }
    return new Listing(valid, damaged);
  }

  /**
   * Writes an empty descriptor for each folder of chunks that has lost its own, so that the folder
   * expires like any damaged chain. Returns true if there was such a folder.
   */
  boolean describeOrphans(UUID collection, Listing listing) {
    var described = new HashSet<UUID>();
    listing.chains().forEach(chain -> described.add(chain.id()));
    listing.damaged().forEach(descriptor -> described.add(descriptor.chain()));
    var orphans =
        store.listFolders(folderOf(collection)).stream()
            .flatMap(name -> parseId(name).stream())
            .filter(chain -> !described.contains(chain))
            // Look for the descriptor first, and then for chunks. A descriptor is written before
            // its chunks and deleted after them, so a chain that is being created or deleted is not
            // taken for an orphan.
            .filter(chain -> findDescriptor(collection, chain).isEmpty())
            .filter(chain -> !store.listFolders(prefix(collection, chain)).isEmpty())
            .toList();
    orphans.forEach(chain -> store.write(descriptor(collection, chain), new byte[0]));
    return !orphans.isEmpty();
  }

  Optional<Chain> find(UUID collection, UUID chain) {
    return findDescriptor(collection, chain).flatMap(this::readIfValid);
  }

  /** Finds a chain's descriptor, even a damaged one. */
  Optional<Descriptor> findDescriptor(UUID collection, UUID chain) {
    return store
        .find(descriptor(collection, chain))
        .map(file -> new Descriptor(collection, chain, file));
  }

  private List<Descriptor> descriptorsOf(UUID collection) {
    var descriptors = new ArrayList<Descriptor>();
    for (var file : store.list(folderOf(collection))) {
      var name = file.shortName();
      if (name.endsWith(SUFFIX)) {
        parseId(name.substring(0, name.length() - SUFFIX.length()))
            .ifPresent(chain -> descriptors.add(new Descriptor(collection, chain, file)));
      }
    }
    return descriptors;
  }

  private static Optional<UUID> parseId(String name) {
    return Optional.of(name).filter(ID.asMatchPredicate()).map(UUID::fromString);
  }

  private List<Chain> read(List<Descriptor> descriptors) {
    return descriptors.stream()
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_READS, this::readIfValid))
        .flatMap(Optional::stream)
        .sorted(Chain.BY_SUCCESSION)
        .toList();
  }

  Optional<Chain> readIfValid(Descriptor descriptor) {
    var file = descriptor.file();
    try (var reserved = memory.open(MemoryBudget.Use.REQUEST)) {
      reserved.grow(DECODED_FACTOR * file.sizeBytes());
      var content = store.readDescriptor(file.name());
      JsonChecksum.verify(content);
      var chain =
          Optional.ofNullable(CatalogCodec.read(content, Chain.class))
              .filter(found ->
                  found.format() == Chain.FORMAT
                      && found.collection().equals(descriptor.collection())
                      && found.id().equals(descriptor.chain()));
      if (chain.isEmpty()) {
        LOG.warn("Archive {} is damaged, or written by a later version of Sampo", file.name());
      }
      return chain;
    } catch (BadSnapshotException | UncheckedIOException e) {
      LOG.warn("Archive {} cannot be used: {}", file.name(), e.getMessage());
      return Optional.empty();
    } catch (StorageException | RejectedException e) {
      if (store.find(file.name()).isPresent()) {
        throw e;
      }
      return Optional.empty(); // deleted since it was listed
    }
  }

  private static byte[] encode(Chain chain) {
    return JsonChecksum.add(CatalogCodec.write(chain, Chain.class));
  }

  void write(Chain chain) {
    store.write(descriptor(chain.collection(), chain.id()), encode(chain));
  }

  /**
   * Replaces a chain's descriptor. Returns false, and writes nothing, if the file has changed since
   * it was {@code seen}.
   */
  boolean replace(Descriptor seen, Chain chain) {
    return store.replace(seen.file(), encode(chain));
  }

  /** Changes a chain that this peer is not appending to. Throws if it has changed meanwhile. */
  void update(Chain before, Chain after) {
    var seen =
        findDescriptor(before.collection(), before.id())
            .filter(descriptor -> readIfValid(descriptor).equals(Optional.of(before)));
    if (seen.isEmpty() || !replace(seen.get(), after)) {
      throw changedMeanwhile();
    }
  }

  static RejectedException changedMeanwhile() {
    return RejectedException.shardUnavailable("another writer has changed the archive meanwhile");
  }

  /**
   * Returns false if storing this many more bytes could leave no room for the collections, which
   * may be on the same disk.
   */
  boolean hasRoom(long bytes) {
    return roomBytes.getAsLong() > bytes;
  }

  void requireRoom(long bytes) {
    if (!hasRoom(bytes)) {
      throw RejectedException.insufficientStorage(
          "the disk of storage.snapshots_path is nearly full");
    }
  }

  /** Deletes a chain with all its chunks. */
  void remove(Chain chain) {
    chunks().removeAll(chain);
    store.remove(descriptor(chain.collection(), chain.id()));
    store.removeEmptyFolder(folderOf(chain.collection()));
  }

  private static String folderOf(UUID collection) {
    return ROOT + "/" + collection;
  }

  static String prefix(UUID collection, UUID chain) {
    return folderOf(collection) + "/" + chain;
  }

  private static String descriptor(UUID collection, UUID chain) {
    return prefix(collection, chain) + SUFFIX;
  }
}
