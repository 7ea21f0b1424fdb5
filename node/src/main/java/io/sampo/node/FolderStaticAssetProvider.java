package io.sampo.node;

import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.http.ClasspathStaticAssetProvider;
import io.sampo.http.StaticAssetProvider;
import io.sampo.runtime.settings.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the files in the directory set by service.static_content_dir. Symbolic links that point
 * outside the directory are not served.
 */
record FolderStaticAssetProvider(Path folder) implements StaticAssetProvider {
  private static final Logger LOG = LoggerFactory.getLogger(FolderStaticAssetProvider.class);

  /** Returns the static files to serve as the dashboard, or empty if the dashboard is disabled. */
  static Optional<StaticAssetProvider> select(NodeConfig config) {
    if (!config.get(ServiceKeys.ENABLE_STATIC_CONTENT)) {
      return Optional.empty();
    }
    var folder = config.get(ServiceKeys.STATIC_CONTENT_DIR).map(config.workingFolder()::resolve);
    if (folder.filter(Files::isDirectory).isPresent()) {
      return folder.map(FolderStaticAssetProvider::new);
    }
    folder.ifPresent(missing ->
        LOG.warn(
            "{} {} is not a directory; serving the built-in dashboard",
            ServiceKeys.STATIC_CONTENT_DIR,
            missing));
    return Optional.of(ClasspathStaticAssetProvider.DASHBOARD);
  }

  @Override
  public Optional<Asset> find(String path) throws IOException {
    Path requested;
    try {
      requested = folder.resolve(path);
    } catch (InvalidPathException _) {
      return Optional.empty(); // the system's locale cannot encode the name
    }
    if (!Files.isRegularFile(requested) || !Files.isReadable(requested)) {
      return Optional.empty();
    }
    var file = requested.toRealPath();
    if (!file.startsWith(folder.toRealPath())) {
      return Optional.empty();
    }
    return Optional.of(
        new Asset(
            Files.size(file),
            Files.getLastModifiedTime(file).toMillis(),
            () -> Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)));
  }

  @Override
  public boolean isBundled() {
    return false;
  }
}
