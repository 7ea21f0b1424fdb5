package io.sampo.lifetime;

import io.sampo.harness.Dice;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.commons.io.function.Uncheck;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.domain.StorageType;
import org.jclouds.blobstore.options.ListContainerOptions;
import org.junit.jupiter.api.Assertions;

/** A bucket in memory, behind an S3 server on loopback. Thread-safe. */
final class Bucket implements AutoCloseable {
  private static final String NAME = "backups";
  private static final String KEY = "key";
  private static final String SECRET = "secret";

  /** It reports each upload that a killed server has broken off. A logger must stay referenced. */
  private static final Logger STORE_LOG = Logger.getLogger("org.jclouds");

  private final BlobStoreContext files =
      ContextBuilder.newBuilder("transient")
          .credentials("nobody", "nothing")
          .overrides(new Properties())
          .build(BlobStoreContext.class);
  private final S3Proxy server =
      S3Proxy.builder()
          .blobStore(files.getBlobStore())
          .endpoint(URI.create("http://127.0.0.1:0"))
          .awsAuthentication(AuthenticationType.AWS_V4, KEY, SECRET)
          .build();

  Bucket() {
    STORE_LOG.setLevel(Level.OFF);
    files.getBlobStore().createContainerInLocation(null, NAME);
    Assertions.assertDoesNotThrow(server::start);
  }

  /** Makes the objects under a prefix the backup store of these servers. */
  void serve(Servers servers, String prefix) {
    servers.set("storage.snapshots_config.snapshots_storage", "s3");
    Map.of(
            "bucket", NAME,
            "prefix", prefix,
            "region", "us-east-1",
            "access_key", KEY,
            "secret_key", SECRET,
            "endpoint_url", "http://127.0.0.1:" + server.getPort())
        .forEach((key, value) -> servers.set("storage.snapshots_config.s3_config." + key, value));
  }

  List<String> list(String prefix) {
    var options =
        ListContainerOptions.Builder.prefix(prefix).recursive().maxResults(Integer.MAX_VALUE);
    return files.getBlobStore().list(NAME, options).stream()
        .filter(file -> file.getType() == StorageType.BLOB)
        .map(file -> file.getName())
        .toList();
  }

  /** Deletes an object, or flips one of its bits. */
  void damage(String name, Dice dice) {
    var store = files.getBlobStore();
    var blob = store.getBlob(NAME, name);
    if (blob == null) {
      return;
    }
    var bytes =
        Uncheck.get(() -> Objects.requireNonNull(blob.getPayload()).openStream().readAllBytes());
    if (bytes.length == 0 || dice.oneIn(2)) {
      store.removeBlob(NAME, name);
    } else {
      bytes[dice.below(bytes.length)] ^= 1;
      store.putBlob(NAME, store.blobBuilder(name).payload(bytes).build());
    }
  }

  @Override
  public void close() {
    try (files) {
      Assertions.assertDoesNotThrow(server::stop);
    }
  }
}
