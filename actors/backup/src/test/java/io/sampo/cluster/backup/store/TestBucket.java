package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.domain.Blob;
import org.jclouds.blobstore.domain.PageSet;
import org.jclouds.blobstore.domain.StorageMetadata;
import org.jclouds.blobstore.options.GetOptions;
import org.jclouds.blobstore.options.ListContainerOptions;
import org.jclouds.blobstore.options.PutOptions;
import org.jclouds.blobstore.util.ForwardingBlobStore;
import org.jclouds.rest.AuthorizationException;

/** An in-memory S3 bucket, served on a free loopback port. */
public final class TestBucket implements AutoCloseable {
  private static final String NAME = "backups";

  private final BlobStoreContext files;
  private final S3Proxy server;
  private volatile boolean isLocked;
  private volatile boolean servesZeros;
  private final AtomicInteger downloads = new AtomicInteger();
  private final AtomicInteger rejections = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final List<String> listed = new CopyOnWriteArrayList<>();

  private TestBucket(BlobStoreContext files, S3Proxy server) {
    this.files = files;
    this.server = server;
    var recording =
        new ForwardingBlobStore(files.getBlobStore()) {
          @Override
          public PageSet<? extends StorageMetadata> list(
              String container, ListContainerOptions options) {
            listed.add(String.valueOf(options.getPrefix()));
            return super.list(container, options);
          }

          @Override
          public Blob getBlob(String container, String name, GetOptions options) {
            var blob = super.getBlob(container, name, options);
            if (blob != null && name.startsWith("backups/files/")) {
              downloads.incrementAndGet();
              if (servesZeros) {
                blob.setPayload(new byte[blob.getMetadata().getSize().intValue()]);
              }
            }
            return blob;
          }

          @Override
          public String putBlob(String container, Blob blob, PutOptions options) {
            if (isLocked && blobExists(container, blob.getMetadata().getName())) {
              rejections.incrementAndGet();
              throw new AuthorizationException("the object is locked");
            }
            return super.putBlob(container, blob, options);
          }
        };
    // The server looks up the store once per request.
    server.setBlobStoreLocator((identity, _, _) -> {
      requests.incrementAndGet();
      return "key".equals(identity) ? Map.entry("secret", recording) : null;
    });
  }

  /** Starts an empty bucket. */
  public static TestBucket start() throws Exception {
    var files =
        ContextBuilder.newBuilder("transient")
            .credentials("nobody", "nothing")
            .overrides(new Properties())
            .build(BlobStoreContext.class);
    files.getBlobStore().createContainerInLocation(null, NAME);
    var server =
        S3Proxy.builder()
            .blobStore(files.getBlobStore())
            .endpoint(URI.create("http://127.0.0.1:0"))
            .awsAuthentication(AuthenticationType.AWS_V4, "key", "secret")
            .build();
    var bucket = new TestBucket(files, server);
    server.start();
    return bucket;
  }

  /** Opens a store with {@link #settings()}. */
  public SnapshotStore store() {
    return settings().open(HttpConnector.DEFAULT, S3ClientFactory.FIRST_BACKOFF, _ -> {});
  }

  /** Makes the bucket reject the replacement of objects, as a retention policy does. */
  public void setLocked(boolean locked) {
    isLocked = locked;
  }

  /** Returns the number of replacements that the lock has rejected. */
  public int rejections() {
    return rejections.get();
  }

  /** Makes the data files of backups read as zeros, although their sizes and tags stay. */
  public void serveZeros() {
    servesZeros = true;
  }

  /** Returns how often a data file of a backup has been read. */
  public int downloads() {
    return downloads.get();
  }

  /** Returns the prefix of each listing so far. */
  public List<String> listed() {
    return List.copyOf(listed);
  }

  /** Returns the number of requests so far. */
  public int requests() {
    return requests.get();
  }

  /** Returns client settings with the given secret key and object prefix. */
  public S3BucketSettings settings(String secret, String prefix) {
    return settings(secret, prefix, "127.0.0.1");
  }

  /** Returns client settings that reach the bucket by another local host name. */
  S3BucketSettings settings(String secret, String prefix, String host) {
    return new S3BucketSettings(
        NAME,
        prefix,
        "us-east-1",
        new S3Credentials.Keys("key", secret, Optional.empty()),
        Optional.of(URI.create("http://" + host + ":" + server.getPort())),
        false,
        S3Encryption.DEFAULT);
  }

  /** Returns client settings with valid credentials and no prefix. */
  public S3BucketSettings settings() {
    return settings("secret", "");
  }

  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    files.close();
  }
}
