package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.operations.snapshot.store.SnapshotStore;
import io.sampo.cluster.operations.snapshot.store.SnapshotStore.StoredFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chains in this peer's store. Each collection has a folder, so that its chains are found
 * without listing the others. Chunks lie in numbered folders, so that the end of a long chain is
 * found without listing all of it. Methods block.
 *
 * @param roomBytes how much more the store may take
 */
public record ArchiveRepository(SnapshotStore store, MemoryBudget memory, LongSupplier roomBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRepository.class);

  private static final String ROOT = "backups/archives";
  private static final String SUFFIX = ".json";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** Hides the latency of a bucket with the chains of many collections. */
  static final int MAX_CONCURRENT_READS = 16;

  /** One page of a listing in S3. */
  private static final long CHUNKS_PER_FOLDER = 1000;

  /** Holds the header of most chunks. */
  private static final int FIRST_READ_BYTES = 16 << 10;

  /** The heap that a chunk takes while it is read and decoded, in multiples of its size. */
  private static final int DECODED_FACTOR = 3;

  record StoredChunk(ChunkName name, String path, long sizeBytes) {
    static final Comparator<StoredChunk> BY_WRITER =
        Comparator.comparing(StoredChunk::name, ChunkName.BY_WRITER);
  }

  /** The file that describes a chain. */
  record Descriptor(UUID collection, UUID chain, StoredFile file) {}

  /** A collection's valid chains, oldest first, and the descriptors that cannot be used. */
  record Listing(List<Chain> chains, List<Descriptor> damaged) {
    /** Returns the backups that the valid chains need. */
    Set<String> bases() {
      return chains.stream()
          .flatMap(chain -> chain.bases().stream())
          .map(Chain.Base::backup)
          .collect(Collectors.toSet());
    }
  }

  /** Reads the valid chains, except for those with a known id. */
  List<Chain> chains(Set<UUID> known) {
    return read(
        store.listFolders(ROOT).stream()
            .flatMap(name -> parseId(name).stream())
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
    var descriptors = descriptorsOf(collection);
    var chains = read(descriptors);
    var valid = chains.stream().map(Chain::id).collect(Collectors.toSet());
    return new Listing(
        chains,
        descriptors.stream().filter(descriptor -> !valid.contains(descriptor.chain())).toList());
  }

  Optional<Chain> find(UUID collection, UUID chain) {
    return store
        .find(descriptor(collection, chain))
        .flatMap(file -> readIfValid(new Descriptor(collection, chain, file)));
  }

  /** Returns true if the chain has a descriptor, even a damaged one. */
  boolean exists(UUID collection, UUID chain) {
    return store.find(descriptor(collection, chain)).isPresent();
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
        .sorted(Comparator.comparingLong(Chain::startedMillis))
        .toList();
  }

  private Optional<Chain> readIfValid(Descriptor descriptor) {
    var file = descriptor.file();
    try (var reserved = memory.open(MemoryBudget.Use.REQUEST)) {
      reserved.grow(DECODED_FACTOR * file.sizeBytes());
      var chain =
          Optional.ofNullable(
                  CatalogCodec.read(bytes(file.name(), store.read(file.name())), Chain.class))
              .filter(
                  found ->
                      found.format() == Chain.FORMAT
                          && found.collection().equals(descriptor.collection())
                          && found.id().equals(descriptor.chain()));
      if (chain.isEmpty()) {
        LOG.warn("Archive {} is damaged, or written by a later version of Sampo", file.name());
      }
      return chain;
    } catch (UncheckedIOException e) {
      LOG.warn("Archive {} cannot be used: {}", file.name(), e.getMessage());
      return Optional.empty();
    } catch (StorageException | RejectedException e) {
      if (store.find(file.name()).isPresent()) {
        throw e;
      }
      return Optional.empty(); // deleted since it was listed
    }
  }

  void write(Chain chain) {
    store.write(descriptor(chain.collection(), chain.id()), CatalogCodec.write(chain, Chain.class));
  }

  /** Throws if so many more bytes could leave no room for the collections beside the store. */
  void requireRoom(long bytes) {
    if (roomBytes.getAsLong() <= bytes) {
      throw new RejectedException(
          new Rejection.InsufficientStorage("the disk of storage.snapshots_path is nearly full"));
    }
  }

  /** Stores a chunk, and returns its size. */
  long add(
      Chain chain, long number, long term, long completeMillis, Chunk chunk, ChunkBuffer buffer) {
    var bytes = buffer.encode(chunk);
    int size = bytes.remaining();
    if (!chunk.sections().isEmpty()) {
      requireRoom(size); // a chain can always be ended, and then deleted
    }
    var name = chunk.name(number, term, completeMillis, ChunkCodec.checksum(bytes));
    store.write(folder(chain, number / CHUNKS_PER_FOLDER) + "/" + name.file(), bytes);
    return size;
  }

  /** Lists the chunks from a number on, in order. Each folder is listed when it is reached. */
  Iterator<StoredChunk> iterate(Chain chain, long from) {
    return stream(chain, from).iterator();
  }

  /**
   * Lists the chunks that continue a base. Those of earlier writers do not: they follow other
   * chunks than the base's, and may repeat operations of shards that it no longer knows.
   */
  Iterator<StoredChunk> iterateAfter(Chain chain, long baseChunk) {
    long term =
        chunksIn(chain, baseChunk / CHUNKS_PER_FOLDER).stream()
            .filter(chunk -> chunk.name().number() == baseChunk)
            .mapToLong(chunk -> chunk.name().term())
            .max()
            .orElse(0);
    return stream(chain, baseChunk + 1).filter(chunk -> chunk.name().term() >= term).iterator();
  }

  private Stream<StoredChunk> stream(Chain chain, long from) {
    return Stream.iterate(from / CHUNKS_PER_FOLDER, folder -> folder + 1)
        .map(folder -> chunksIn(chain, folder))
        .takeWhile(chunks -> !chunks.isEmpty())
        .flatMap(List::stream)
        .filter(chunk -> chunk.name().number() >= from);
  }

  /** Lists the chunks from {@link Chain#recentChunk} on. */
  List<StoredChunk> recentChunks(Chain chain) {
    var chunks = new ArrayList<StoredChunk>();
    iterate(chain, chain.recentChunk()).forEachRemaining(chunks::add);
    return chunks;
  }

  private List<StoredChunk> chunksIn(Chain chain, long folder) {
    return store.list(folder(chain, folder)).stream()
        .flatMap(
            file ->
                ChunkName.parse(file.shortName())
                    .map(name -> new StoredChunk(name, file.name(), file.sizeBytes()))
                    .stream())
        .toList();
  }

  /** Reads a chunk, whose heap {@code reserved} then covers. */
  Chunk read(StoredChunk chunk, Reservation reserved) {
    return read(List.of(chunk), reserved).getFirst();
  }

  /** Reads chunks concurrently, and returns them in their order. */
  List<Chunk> read(List<StoredChunk> chunks, Reservation reserved) {
    reserved.grow(DECODED_FACTOR * chunks.stream().mapToLong(StoredChunk::sizeBytes).sum());
    return chunks.stream()
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_READS, this::decode))
        .toList();
  }

  private Chunk decode(StoredChunk chunk) {
    try {
      var bytes = bytes(chunk.path(), store.read(chunk.path()));
      var decoded = ChunkCodec.read(bytes);
      if (ChunkCodec.checksum(bytes) != chunk.name().checksum()) {
        throw new BadSnapshotException("it has the content of another chunk");
      }
      return decoded;
    } catch (BadSnapshotException e) {
      throw damaged(chunk, e);
    }
  }

  ChunkCodec.Header readHeader(StoredChunk chunk) {
    try (var reserved = memory.open(MemoryBudget.Use.REQUEST)) {
      var start = start(chunk, FIRST_READ_BYTES);
      long end = Math.min(ChunkCodec.headerEnd(start), chunk.sizeBytes());
      reserved.grow(DECODED_FACTOR * end);
      return ChunkCodec.readHeader(end <= start.length ? start : start(chunk, end));
    } catch (BadSnapshotException e) {
      throw damaged(chunk, e);
    }
  }

  private byte[] start(StoredChunk chunk, long maxBytes) {
    long length = Math.min(maxBytes, chunk.sizeBytes());
    return length == 0 ? new byte[0] : bytes(chunk.path(), store.read(chunk.path(), 0, length));
  }

  private static byte[] bytes(String name, InputStream content) {
    try (content) {
      return content.readAllBytes();
    } catch (IOException e) {
      throw StorageException.of(Path.of(name), e);
    }
  }

  private static RejectedException damaged(StoredChunk chunk, BadSnapshotException cause) {
    return new RejectedException(
        new Rejection.BadInput(
            "The archived file %s cannot be used: %s".formatted(chunk.path(), cause.getMessage())));
  }

  /** Deletes the chunks before the first one, oldest first, so that a repetition finds the rest. */
  void removeExpiredChunks(Chain chain) {
    long last = chain.firstChunk() / CHUNKS_PER_FOLDER;
    long first = last;
    while (first > 0 && !chunksIn(chain, first - 1).isEmpty()) {
      first--;
    }
    for (long folder = first; folder < last; folder++) {
      removeFolder(folder(chain, folder));
    }
    chunksIn(chain, last).stream()
        .filter(chunk -> chunk.name().number() < chain.firstChunk())
        .forEach(chunk -> store.remove(chunk.path()));
  }

  /** Deletes a chain with all its chunks. */
  void remove(Chain chain) {
    var prefix = prefix(chain.collection(), chain.id());
    store.listFolders(prefix).forEach(folder -> removeFolder(prefix + "/" + folder));
    store.removeEmptyFolder(prefix);
    store.remove(descriptor(chain.collection(), chain.id()));
    store.removeEmptyFolder(folderOf(chain.collection()));
  }

  private void removeFolder(String folder) {
    store.list(folder).forEach(file -> store.remove(file.name()));
    store.removeEmptyFolder(folder);
  }

  private static String folderOf(UUID collection) {
    return ROOT + "/" + collection;
  }

  private static String prefix(UUID collection, UUID chain) {
    return folderOf(collection) + "/" + chain;
  }

  private static String descriptor(UUID collection, UUID chain) {
    return prefix(collection, chain) + SUFFIX;
  }

  private static String folder(Chain chain, long folder) {
    return prefix(chain.collection(), chain.id()) + "/" + folder;
  }
}
