package io.sampo.cluster.snapshot;

import java.net.URI;
import java.util.Optional;
import java.util.Properties;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;

/** A bucket in the memory of this process, behind a free port of this machine. */
public final class TestBucket implements AutoCloseable {
  private static final String NAME = "backups";

  private final BlobStoreContext files;
  private final S3Proxy server;

  private TestBucket(BlobStoreContext files, S3Proxy server) {
    this.files = files;
    this.server = server;
  }

  /** An empty one. */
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
    server.start();
    return new TestBucket(files, server);
  }

  /** For somebody who knows this secret. */
  public BucketSettings settings(String secret, String prefix) {
    return settings(secret, prefix, "127.0.0.1");
  }

  /** The same under another name of this machine. */
  BucketSettings settings(String secret, String prefix, String host) {
    return new BucketSettings(
        NAME,
        prefix,
        "us-east-1",
        "key",
        secret,
        Optional.of(URI.create("http://" + host + ":" + server.getPort())));
  }

  /** For somebody who knows the right one. */
  public BucketSettings settings() {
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
