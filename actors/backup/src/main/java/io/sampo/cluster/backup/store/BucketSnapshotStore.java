package io.sampo.cluster.backup.store;

import io.sampo.storage.io.ImmutableFileOperations;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot store in S3, Google Cloud Storage or Azure Blob Storage. It adds to a {@link
 * BucketClient} what is the same in all: retries, paging and resumed downloads.
 */
final class BucketSnapshotStore implements SnapshotStore {
  /**
   * Covers the 15 minutes for which S3 and Azure accept a signed request, and the 18 that all
   * attempts of {@link #remove} can take in S3, with which release 0.2.0 deletes data files. Google
   * documents no limit.
   */
  private static final Duration MAX_REMOVAL_DELAY = Duration.ofMinutes(20);

  private final BucketSettings settings;
  private final BucketClient client;
  private final BucketRetrier retrier;

  BucketSnapshotStore(BucketSettings settings, BucketClient client, Consumer<Duration> pause) {
    this.settings = settings;
    this.client = client;
    retrier = new BucketRetrier(settings, pause);
  }

  @Override
  public List<StoredFile> list(String folder) {
    var files = listAll(key(folder.isEmpty() ? "" : folder + "/"), BucketClient.Page::files);
    return files.stream()
        .filter(file -> !file.shortName().isEmpty()) // a console's placeholder for the folder
        .sorted(Comparator.comparing(StoredFile::name))
        .toList();
  }

  @Override
  public List<String> listFolders(String folder) {
    var prefix = key(folder + "/");
    return listAll(prefix, BucketClient.Page::folders).stream()
        .map(found -> found.substring(prefix.length(), found.length() - 1))
        .distinct() // a folder may be on several pages
        .toList();
  }

  private <T> List<T> listAll(String prefix, Function<BucketClient.Page, List<T>> items) {
    var all = new ArrayList<T>();
    var tokens = new HashSet<String>();
    String next = null;
    do {
      var current = next;
      var page = retrier.call(() -> client.list(prefix, current));
      all.addAll(items.apply(page));
      next = page.next();
      if (next != null && !tokens.add(next)) {
        throw retrier.toRejection(BucketException.ofSettings("its listing repeats a page"));
      }
    } while (next != null && !next.isEmpty());
    return all;
  }

  @Override
  public Optional<StoredFile> find(String name) {
    return retrier.call(() -> client.find(key(name)));
  }

  @Override
  public InputStream read(String name) {
    var first = retrier.call(() -> client.get(key(name), null, null));
    return first.lengthBytes() < 0
        ? first.content()
        : resuming(name, first, 0, first.lengthBytes());
  }

  @Override
  public InputStream read(String name, long offsetBytes, long lengthBytes) {
    return lengthBytes == 0
        ? InputStream.nullInputStream()
        : resuming(name, getRange(name, offsetBytes, lengthBytes, null), offsetBytes, lengthBytes);
  }

  /** Resumes after a broken connection, unless the object was replaced. */
  private InputStream resuming(String name, BucketClient.Download first, long offset, long length) {
    return new ResumableDownloadStream(
        first.content(),
        length,
        read -> getRange(name, offset + read, length - read, first.tag()).content());
  }

  private BucketClient.Download getRange(
      String name, long offset, long length, @Nullable String tag) {
    return retrier.call(() -> {
      var part = client.get(key(name), "bytes=" + offset + "-" + (offset + length - 1), tag);
      if (!part.isRange()) {
        part.content().close();
        throw BucketException.ofSettings("it does not serve byte ranges");
      }
      return part;
    });
  }

  @Override
  public void add(Path file, String name) {
    long size = ImmutableFileOperations.size(file);
    if (size <= BucketClient.PART_BYTES) {
      retrier.run(() -> client.put(key(name), UploadContent.of(file, 0, size), null));
    } else {
      retrier.upload(() -> client.putInParts(key(name), file, size, retrier));
    }
  }

  @Override
  public void write(String name, byte[] content) {
    retrier.run(() -> client.put(key(name), UploadContent.of(content), null));
  }

  @Override
  public boolean replace(StoredFile seen, byte[] content) {
    return retrier.call(() -> {
      try {
        client.put(key(seen.name()), UploadContent.of(content), seen.tag());
        return true;
      } catch (BucketException e) {
        if (e.status() == 404 || e.status() == 412) {
          return false;
        }
        throw e;
      }
    });
  }

  @Override
  public void remove(String name) {
    retrier.run(() -> client.delete(key(name)));
  }

  @Override
  public void removeEmptyFolder(String folder) {
    retrier.run(() -> client.deleteEmptyFolder(key(folder)));
  }

  @Override
  public Removal tryRemove(String name) {
    try {
      return client.tryDelete(key(name));
    } catch (BucketException e) {
      throw retrier.toRejection(e);
    }
  }

  @Override
  public Duration maxRemovalDelay() {
    return MAX_REMOVAL_DELAY;
  }

  private String key(String name) {
    return settings.prefix() + name;
  }
}
