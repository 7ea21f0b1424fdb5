package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks in this peer's store. They are in numbered folders, so that the end of a long chain is
 * found without listing all of it. Methods block.
 */
final class ChunkRepository {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkRepository.class);

  /**
   * The suffix of an empty file that marks a chunk as damaged. Listings leave that chunk out until
   * its file is newer than the mark.
   */
  private static final String DAMAGED_SUFFIX = ".damaged";

  private static final Pattern FOLDER = Pattern.compile("\\d{1,18}");

  /** The chunk numbers per folder, chosen so that a folder fits one page of a listing in S3. */
  private static final long CHUNKS_PER_FOLDER = 1000;

  /** The size of the first read of a header, which is enough for that of most chunks. */
  private static final int FIRST_READ_BYTES = 16 << 10;

  private final ArchiveRepository repository;
  private final SnapshotStore store;

  ChunkRepository(ArchiveRepository repository) {
    this.repository = repository;
    store = repository.store();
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
      // Only a chunk with operations needs room, so that a chain on a full disk can still be ended,
      // and then deleted.
      repository.requireRoom(size);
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

  /**
   * Returns a function that lists a folder. If the chain's last chunk is known, it leaves out the
   * chunks that cannot precede it, which other writers have added.
   */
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
  List<StoredChunk> recent(Chain chain) {
    var chunks = new ArrayList<StoredChunk>();
    iterate(chain, chain.recentChunk()).forEachRemaining(chunks::add);
    return chunks;
  }

  private List<StoredChunk> chunksIn(Chain chain, long folder) {
    var files = store.list(folder(chain, folder));
    var written = files.stream().collect(Collectors.toMap(StoredFile::name, StoredFile::written));
    return files.stream()
        .filter(file ->
            file.written().isAfter(written.getOrDefault(file.name() + DAMAGED_SUFFIX, Instant.MIN)))
        .flatMap(file ->
            ChunkName.parse(file.shortName())
                .map(name -> new StoredChunk(name, file.name(), file.sizeBytes()))
                .stream())
        .toList();
  }

  /** Reads a chunk, and reserves its heap meanwhile. */
  Chunk read(StoredChunk chunk) {
    try (var reserved = repository.memory().open(MemoryBudget.Use.REQUEST)) {
      return read(List.of(chunk), reserved).getFirst();
    }
  }

  /** Reads chunks concurrently, adds their heap to {@code reserved}, and keeps their order. */
  List<Chunk> read(List<StoredChunk> chunks, Reservation reserved) {
    reserved.grow(
        ArchiveRepository.DECODED_FACTOR * chunks.stream().mapToLong(StoredChunk::sizeBytes).sum());
    return chunks.stream()
        .gather(Gatherers.mapConcurrent(ArchiveRepository.MAX_CONCURRENT_READS, this::decode))
        .toList();
  }

  private Chunk decode(StoredChunk chunk) {
    try {
      var bytes = store.drain(chunk.path(), store.read(chunk.path()));
      var decoded = ChunkCodec.read(bytes);
      if (ChunkCodec.checksum(bytes) != chunk.name().checksum()) {
        throw new BadSnapshotException("it has the content of another chunk");
      }
      return decoded;
    } catch (BadSnapshotException e) {
      throw markDamaged(chunk, e);
    }
  }

  ChunkCodec.Header readHeader(StoredChunk chunk) {
    try (var reserved = repository.memory().open(MemoryBudget.Use.REQUEST)) {
      var start = readStart(chunk, FIRST_READ_BYTES);
      long end = Math.min(ChunkCodec.headerEnd(start), chunk.sizeBytes());
      reserved.grow(ArchiveRepository.DECODED_FACTOR * end);
      return ChunkCodec.readHeader(end <= start.length ? start : readStart(chunk, end));
    } catch (BadSnapshotException e) {
      throw markDamaged(chunk, e);
    }
  }

  private byte[] readStart(StoredChunk chunk, long maxBytes) throws BadSnapshotException {
    long length = Math.min(maxBytes, chunk.sizeBytes());
    return length == 0
        ? new byte[0]
        : store.drain(chunk.path(), store.read(chunk.path(), 0, length));
  }

  /**
   * Marks a chunk as damaged for all readers, and returns the error to throw. A failure to write
   * the mark is only logged, because a reader may have no right to write to the store.
   */
  private RejectedException markDamaged(StoredChunk chunk, BadSnapshotException cause) {
    try {
      store.write(chunk.path() + DAMAGED_SUFFIX, new byte[0]);
    } catch (StorageException | RejectedException e) {
      LOG.warn("Cannot mark {} as damaged: {}", chunk.path(), e.getMessage());
    }
    return RejectedException.badInput(
        "The archived file %s cannot be used: %s".formatted(chunk.path(), cause.getMessage()));
  }

  /** Deletes the files of the chunks before the chain's {@link Chain#firstChunk}. */
  void removeExpired(Chain chain) {
    long last = chain.firstChunk() / CHUNKS_PER_FOLDER;
    store.listFolders(ArchiveRepository.prefix(chain.collection(), chain.id())).stream()
        .filter(FOLDER.asMatchPredicate())
        .map(Long::valueOf)
        .filter(folder -> folder < last)
        .forEach(folder -> removeFolder(folder(chain, folder)));
    // Compare the names as text, so that marks of damage and unfinished files are deleted too.
    var first = ChunkName.prefix(chain.firstChunk());
    store.list(folder(chain, last)).stream()
        .filter(file -> file.shortName().compareTo(first) < 0)
        .forEach(file -> store.remove(file.name()));
  }

  void removeAll(Chain chain) {
    var prefix = ArchiveRepository.prefix(chain.collection(), chain.id());
    store.listFolders(prefix).forEach(folder -> removeFolder(prefix + "/" + folder));
    store.removeEmptyFolder(prefix);
  }

  private void removeFolder(String folder) {
    store.list(folder).forEach(file -> store.remove(file.name()));
    store.removeEmptyFolder(folder);
  }

  private static String folder(Chain chain, long folder) {
    return ArchiveRepository.prefix(chain.collection(), chain.id()) + "/" + folder;
  }
}
