package io.sampo.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The files below {@code /dashboard}, which need no credentials. Thread-safe. */
public interface StaticAssetProvider {
  /**
   * A file to serve.
   *
   * @param version changes whenever the content does
   */
  record Asset(long sizeBytes, long version, Callable<InputStream> content) {}

  /** Looks up a file by a relative path, none of whose segments starts with a dot. May block. */
  Optional<Asset> find(String path) throws IOException;

  /**
   * Returns true for Sampo's built-in dashboard, and false for files that the operator supplies.
   */
  boolean isBundled();
}
