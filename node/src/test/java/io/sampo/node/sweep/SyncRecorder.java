package io.sampo.node.sweep;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows the syncs below a folder, and so knows what a power cut would leave at any moment.
 * Thread-safe.
 *
 * <p>A file has the content of its last sync, less what was truncated since. For names, a cut has
 * two outcomes. Either a folder has its present entries, as after a commit of the file system's
 * journal. Or it has those of its last sync, and the files that were synced in it since, as ext4,
 * XFS and Btrfs guarantee.
 */
final class SyncRecorder implements AutoCloseable {
  /** A file's content: {@code bytes}, and zeros up to its length. */
  record Content(ByteBuffer bytes, long lengthBytes) {
    static final Content EMPTY = new Content(ByteBuffer.allocate(0), 0);
  }

  /** What a power cut leaves, by relative paths. */
  record Image(Set<Path> folders, Map<Path, Content> files) {
    void write(Path to) throws IOException {
      for (var folder : folders) {
        Files.createDirectories(to.resolve(folder));
      }
      for (var file : files.entrySet()) {
        try (var open = new RandomAccessFile(to.resolve(file.getKey()).toFile(), "rw")) {
          open.getChannel().write(file.getValue().bytes.duplicate());
          open.setLength(file.getValue().lengthBytes);
        }
      }
    }
  }

  /** The synced state of a file or folder. It stays open, so that no other gets its number. */
  private static final class Inode {
    final FileChannel open;
    final boolean isFolder;
    Map<Path, Inode> entries = new HashMap<>();
    Content content = Content.EMPTY;

    Inode(Path path) throws IOException {
      open = FileChannel.open(path);
      isFolder = Files.isDirectory(path);
    }

    Content afterCut() {
      try {
        return new Content(content.bytes, Math.min(content.lengthBytes, open.size()));
      } catch (IOException _) {
        return content; // an interrupt of the syncing thread has closed the channel
      }
    }
  }

  private final Path root;
  private final Map<Object, Inode> inodes = new HashMap<>();
  private final Set<Image> passed = new LinkedHashSet<>();
  private boolean keepsCuts;

  /** Starts to record. What exists counts as synced, as the entries of the root always do. */
  SyncRecorder(Path root) {
    this.root = root;
    markSynced(root);
    FailingDisk.listen(root, this::synced);
  }

  private void markSynced(Path path) {
    synced(path, 0, Long.MAX_VALUE);
    Folders.children(path).forEach(this::markSynced);
  }

  /** Sets whether to keep the outcomes of a cut before each sync, which is slow. */
  synchronized void keepCuts(boolean keep) {
    keepsCuts = keep;
  }

  /** Returns the outcomes of a cut now. */
  synchronized Set<Image> cut() {
    return new LinkedHashSet<>(List.of(image(true), image(false)));
  }

  /** Returns the outcomes that were kept since the last call. */
  synchronized Set<Image> takeEarlierCuts() {
    var taken = new LinkedHashSet<>(passed);
    passed.clear();
    return taken;
  }

  private synchronized void synced(Path path, long offsetBytes, long lengthBytes) {
    if (path.endsWith(".probe")) {
      return; // it changes all the time, and nothing reads it
    }
    if (keepsCuts) {
      passed.addAll(cut());
    }
    try {
      var inode = inode(path);
      if (inode.isFolder) {
        inode.entries = entries(path);
      } else {
        var bytes = Folders.content(path);
        var old = inode.content.bytes;
        for (int at = 0; at < bytes.length; at++) {
          if (at < offsetBytes || at - offsetBytes >= lengthBytes) {
            bytes[at] = at < old.limit() ? old.get(at) : 0;
          }
        }
        inode.content = new Content(ByteBuffer.wrap(bytes), Files.size(path));
        inode(path.resolveSibling("")).entries.put(path.getFileName(), inode);
      }
    } catch (IOException _) {
      // The file has been deleted.
    }
  }

  private Image image(boolean presentNames) {
    var image = new Image(new HashSet<>(), new HashMap<>());
    entries(root).forEach((name, inode) -> add(image, name, inode, presentNames));
    return image;
  }

  private void add(Image image, Path path, Inode inode, boolean presentNames) {
    if (inode.isFolder) {
      image.folders.add(path);
      (presentNames ? entries(root.resolve(path)) : inode.entries)
          .forEach((name, child) -> add(image, path.resolve(name), child, presentNames));
    } else {
      image.files.put(path, inode.afterCut());
    }
  }

  private Map<Path, Inode> entries(Path folder) {
    var entries = new HashMap<Path, Inode>();
    for (var child : Folders.children(folder)) {
      try {
        entries.put(child.getFileName(), inode(child));
      } catch (IOException _) {
        return entries(folder); // the entry has just been renamed or deleted
      }
    }
    return entries;
  }

  private Inode inode(Path path) throws IOException {
    var key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    var inode = inodes.get(key);
    if (inode == null) {
      inode = new Inode(path);
      inodes.put(key, inode);
    }
    return inode;
  }

  @Override
  public synchronized void close() throws IOException {
    FailingDisk.stopListening(root);
    for (var inode : inodes.values()) {
      inode.open.close();
    }
  }
}
