package io.sampo.cluster.backup.store;

import io.sampo.storage.io.ImmutableFileOperations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Supplier;

/** The bytes of an upload, which each attempt reads again. */
record UploadContent(long sizeBytes, Supplier<InputStream> opener) {
  static UploadContent of(byte[] bytes) {
    return new UploadContent(bytes.length, () -> new ByteArrayInputStream(bytes));
  }

  static UploadContent of(Path file, long offsetBytes, long lengthBytes) {
    return new UploadContent(
        lengthBytes, () -> ImmutableFileOperations.read(file, offsetBytes, lengthBytes));
  }

  /** The caller closes the stream. */
  InputStream open() {
    return opener.get();
  }

  /** Computes the digest with which the service detects a damaged upload. */
  byte[] md5() {
    try (var in = new DigestInputStream(open(), MessageDigest.getInstance("MD5"))) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.getMessageDigest().digest();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
