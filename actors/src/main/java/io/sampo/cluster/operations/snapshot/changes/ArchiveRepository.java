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
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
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

  /** Follows the name of a chunk in that of an empty file, which hides it until it is replaced. */
  private static final String DAMAGED_SUFFIX = ".damaged";

  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private static final Pattern FOLDER = Pattern.compile("\\d{1,18}");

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

  /** A collection's valid chains by their files, and the descriptors that cannot be used. */
  record Listing(Map<StoredFile, Chain> valid, List<Descriptor> damaged) {
    static final Listing EMPTY = new Listing(Map.of(), List.of());

    /** Returns the valid chains, oldest first. */
    List<Chain> chains() {
      return valid.values().stream()
          .sorted(Comparator.comparingLong(Chain::startedMillis))
          .toList();
    }

    /** Returns the backups that the valid chains need. */
    Set<String> bases() {
      return valid.values().stream()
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
    return list(collection, Listing.EMPTY);
  }

  /** Does not read the files again whose tags are those of an earlier listing. */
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
   * Gives each folder of chunks that has lost its descriptor an empty one, so that it expires like
   * any damaged chain. Returns true if there was such a folder.
   */
  boolean describeOrphans(UUID collection, Listing listing) {
    var described = new HashSet<UUID>();
    listing.chains().forEach(chain -> described.add(chain.id()));
    listing.damaged().forEach(descriptor -> described.add(descriptor.chain()));
    var orphans =
        store.listFolders(folderOf(collection)).stream()
            .flatMap(name -> parseId(name).stream())
            .filter(chain -> !described.contains(chain))
            // In this order, because a descriptor is written first and deleted last.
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
        .sorted(Comparator.comparingLong(Chain::startedMillis))
        .toList();
  }

  Optional<Chain> readIfValid(Descriptor descriptor) {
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

  /** Writes a chain, unless its descriptor has changed since it was found. */
  boolean replace(Descriptor seen, Chain chain) {
    return store.replace(seen.file(), CatalogCodec.write(chain, Chain.class));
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
    return new RejectedException(
        new Rejection.ShardUnavailable("another writer has changed the archive meanwhile"));
  }

  /** Throws if so many more bytes could leave no room for the collections beside the store. */
  void requireRoom(long bytes) {
    if (roomBytes.getAsLong() <= bytes) {
      throw new RejectedException(
          new Rejection.InsufficientStorage("the disk of storage.snapshots_path is nearly full"));
    }
  }

  /**
   * Stores a chunk.
   *
   * @param namer returns its name, given its checksum
   */
  StoredChunk add(Chain chain, Chunk chunk, IntFunction<ChunkName> namer, ChunkBuffer buffer) {
    var bytes = buffer.encode(chunk);
    int size = bytes.remaining();
    if (!chunk.sections().isEmpty()) {
      requireRoom(size); // a chain can always be ended, and then deleted
    }
    var name = namer.apply(ChunkCodec.checksum(bytes));
    var path = folder(chain, name.number() / CHUNKS_PER_FOLDER) + "/" + name.file();
    store.write(path, bytes);
    return new StoredChunk(name, path, size);
  }

  /** Lists the chunks from a number on, in order. Each folder is listed when it is reached. */
  Iterator<StoredChunk> iterate(Chain chain, long from) {
    return iterate(from, lister(chain, chain.lastChunk()));
  }

  private static Iterator<StoredChunk> iterate(long from, LongFunction<List<StoredChunk>> lister) {
    return Stream.iterate(from / CHUNKS_PER_FOLDER, folder -> folder + 1)
        .map(lister::apply)
        .takeWhile(chunks -> !chunks.isEmpty())
        .flatMap(List::stream)
        .filter(chunk -> chunk.name().number() >= from)
        .iterator();
  }

  /** Lists the chunks that continue a base, until they are complete up to a moment. */
  ChunkLine line(Chain chain, long baseChunk, long untilMillis) {
    return ChunkLine.follow(iterate(chain, baseChunk), baseChunk, untilMillis);
  }

  /**
   * Returns a function that finds the first hole between a base and the next. Called for the bases
   * in their order, it lists each folder once.
   *
   * @param last the last chunk that is known to have been stored
   */
  Function<Chain.Base, Optional<Chain.Hole>> holes(Chain chain, Optional<ChunkName> last) {
    var lister = lister(chain, last);
    var listed = new TreeMap<Long, List<StoredChunk>>();
    return base -> {
      listed.headMap(base.chunk() / CHUNKS_PER_FOLDER).clear();
      long until = chain.supersededMillis(base);
      var chunks = iterate(base.chunk(), folder -> listed.computeIfAbsent(folder, lister::apply));
      return ChunkLine.follow(chunks, base.chunk(), until).holeBefore(until, last);
    };
  }

  /** Returns a function that lists a folder, without what any writer has added after a chunk. */
  private LongFunction<List<StoredChunk>> lister(Chain chain, Optional<ChunkName> lastChunk) {
    var last = lastChunk.orElse(null);
    if (last == null) {
      return folder -> chunksIn(chain, folder);
    }
    return folder ->
        folder > last.number() / CHUNKS_PER_FOLDER
            ? List.of()
            : chunksIn(chain, folder).stream()
                .filter(chunk -> mayLeadTo(chunk.name(), last))
                .toList();
  }

  private static boolean mayLeadTo(ChunkName name, ChunkName last) {
    return name.equals(last) || (name.number() < last.number() && name.term() <= last.term());
  }

  /** Lists the chunks from {@link Chain#recentChunk} on. */
  List<StoredChunk> recentChunks(Chain chain) {
    var chunks = new ArrayList<StoredChunk>();
    iterate(chain, chain.recentChunk()).forEachRemaining(chunks::add);
    return chunks;
  }

  private List<StoredChunk> chunksIn(Chain chain, long folder) {
    var files = store.list(folder(chain, folder));
    var written = files.stream().collect(Collectors.toMap(StoredFile::name, StoredFile::written));
    return files.stream()
        .filter(
            file ->
                file.written()
                    .isAfter(written.getOrDefault(file.name() + DAMAGED_SUFFIX, Instant.MIN)))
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

  /** Marks the chunk for all readers. That may fail, because they need no right to write. */
  private RejectedException damaged(StoredChunk chunk, BadSnapshotException cause) {
    try {
      store.write(chunk.path() + DAMAGED_SUFFIX, new byte[0]);
    } catch (StorageException | RejectedException e) {
      LOG.warn("Cannot mark {} as damaged: {}", chunk.path(), e.getMessage());
    }
    return new RejectedException(
        new Rejection.BadInput(
            "The archived file %s cannot be used: %s".formatted(chunk.path(), cause.getMessage())));
  }

  /** Deletes the files of the chunks before the first one. */
  void removeExpiredChunks(Chain chain) {
    long last = chain.firstChunk() / CHUNKS_PER_FOLDER;
    store.listFolders(prefix(chain.collection(), chain.id())).stream()
        .filter(FOLDER.asMatchPredicate())
        .map(Long::valueOf)
        .filter(folder -> folder < last)
        .forEach(folder -> removeFolder(folder(chain, folder)));
    // This also finds markers, and what a crash has left unfinished.
    var first = ChunkName.prefix(chain.firstChunk());
    store.list(folder(chain, last)).stream()
        .filter(file -> file.shortName().compareTo(first) < 0)
        .forEach(file -> store.remove(file.name()));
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
