package io.sampo.cluster.snapshot;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.WholeFiles;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A folder of this peer. An {@link UnpackedSnapshot} in it counts as a file. */
record FolderStore(Path folder) implements SnapshotStore {
  private static final Disk DISK = LocalDisk.INSTANCE;

  @Override
  public List<Kept> list(String below) {
    var place = folder.resolve(below);
    return DISK.exists(place)
        ? DISK.list(place).stream()
            .flatMap(name -> find(below.isEmpty() ? name : below + "/" + name).stream())
            .toList()
        : List.of();
  }

  @Override
  public Optional<Kept> find(String name) {
    var file = folder.resolve(name);
    return WholeFiles.isFile(file)
        ? Optional.of(new Kept(name, WholeFiles.size(file), WholeFiles.modified(file)))
        : UnpackedSnapshot.at(file)
            .map(one -> new Kept(name, one.sizeBytes(), WholeFiles.modified(file)));
  }

  @Override
  public InputStream read(String name) {
    return UnpackedSnapshot.open(folder.resolve(name));
  }

  @Override
  public void add(Path file, String name) {
    WholeFiles.publish(file, place(name));
  }

  @Override
  public void write(String name, byte[] content) {
    DISK.replace(place(name), content);
  }

  private Path place(String name) {
    var file = folder.resolve(name);
    DISK.createFolder(file.resolveSibling(""));
    return file;
  }

  @Override
  public void remove(String name) {
    var file = folder.resolve(name);
    UnpackedSnapshot.at(file).ifPresentOrElse(UnpackedSnapshot::delete, () -> DISK.delete(file));
  }
}
