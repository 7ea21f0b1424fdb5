package io.sampo.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Serves a folder of the class path. */
public record ClasspathStaticAssetProvider(String folder) implements StaticAssetProvider {
  public static final ClasspathStaticAssetProvider DASHBOARD =
      new ClasspathStaticAssetProvider("dashboard");

  /** Matches file paths. It requires an extension, because a class loader also finds folders. */
  private static final Pattern FILE = Pattern.compile("[\\w./@+-]+\\.[a-z]\\w*");

  @Override
  public Optional<Asset> find(String path) throws IOException {
    var resource =
        FILE.matcher(path).matches() ? getClass().getResource("/" + folder + "/" + path) : null;
    if (resource == null) {
      return Optional.empty();
    }
    // Version the file by its checksum. A timestamp could differ between load-balanced peers.
    try (var in = new CheckedInputStream(resource.openStream(), new CRC32C())) {
      long size = in.transferTo(OutputStream.nullOutputStream());
      return Optional.of(new Asset(size, in.getChecksum().getValue(), resource::openStream));
    }
  }

  @Override
  public boolean isBundled() {
    return true;
  }
}
