package io.sampo.storage.keyvalue;

import io.sampo.storage.io.DiskFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.iq80.leveldb.Logger;
import org.iq80.leveldb.env.DbLock;
import org.iq80.leveldb.env.Env;
import org.iq80.leveldb.env.File;
import org.iq80.leveldb.env.RandomInputFile;
import org.iq80.leveldb.env.SequentialFile;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.fileenv.EnvImpl;
import org.iq80.leveldb.fileenv.MmapLimiter;
import org.iq80.leveldb.util.Slice;

/**
 * The file access of the Java LevelDB, without mappings, and with writes that complete or throw.
 * The library's own writer ignores a short write, as on a full disk, and reports success.
 */
final class WholeWriteEnv implements Env {
  private final Env library = EnvImpl.createEnv(MmapLimiter.newLimiter(0));

  private static final class Output implements WritableFile {
    private final DiskFile file;
    private long sizeBytes;

    Output(Path path, boolean appends) throws IOException {
      var disk = LocalDisk.INSTANCE;
      try {
        file = appends && disk.exists(path) ? disk.open(path) : disk.create(path);
        sizeBytes = file.size();
      } catch (StorageException e) {
        throw unwrap(e);
      }
    }

    @Override
    public void append(Slice data) throws IOException {
      run(() -> file.write(data.toByteBuffer(), sizeBytes));
      sizeBytes += data.length();
    }

    @Override
    public void force() throws IOException {
      run(file::force);
    }

    @Override
    public void close() throws IOException {
      run(file::close);
    }

    private static void run(Runnable call) throws IOException {
      try {
        call.run();
      } catch (StorageException e) {
        throw unwrap(e);
      }
    }

    private static IOException unwrap(StorageException e) {
      return e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  @Override
  public WritableFile newWritableFile(File file) throws IOException {
    return new Output(Path.of(file.getPath()), false);
  }

  @Override
  public WritableFile newAppendableFile(File file) throws IOException {
    return new Output(Path.of(file.getPath()), true);
  }

  @Override
  public long nowMicros() {
    return library.nowMicros();
  }

  @Override
  public File toFile(String name) {
    return library.toFile(name);
  }

  @Override
  public File createTempDir(String prefix) {
    return library.createTempDir(prefix);
  }

  @Override
  public SequentialFile newSequentialFile(File file) throws IOException {
    return library.newSequentialFile(file);
  }

  @Override
  public RandomInputFile newRandomAccessFile(File file) throws IOException {
    return library.newRandomAccessFile(file);
  }

  @Override
  public void writeStringToFileSync(File file, String content) throws IOException {
    library.writeStringToFileSync(file, content);
  }

  @Override
  public String readFileToString(File file) throws IOException {
    return library.readFileToString(file);
  }

  @Override
  public Logger newLogger(File file) throws IOException {
    return library.newLogger(file);
  }

  @Override
  public DbLock tryLock(File file) throws IOException {
    return library.tryLock(file);
  }
}
