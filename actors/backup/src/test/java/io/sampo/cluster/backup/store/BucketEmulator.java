package io.sampo.cluster.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * An emulator of a cloud with the empty bucket {@code backups}, in memory and on a free loopback
 * port. {@code ./dev long} installs the programs.
 */
public final class BucketEmulator implements AutoCloseable {
  /** The clouds that have an emulator. */
  public enum Cloud {
    GCS,
    AZURE
  }

  private static final String BUCKET = "backups";
  private static final String ACCOUNT = "sampo";
  private static final String KEY = Base64.getEncoder().encodeToString("test key".getBytes(UTF_8));

  private final Cloud cloud;
  private final int port;
  private final Process process;

  private BucketEmulator(Cloud cloud, int port, Process process) {
    this.cloud = cloud;
    this.port = port;
    this.process = process;
  }

  public static BucketEmulator start(Cloud cloud) throws IOException {
    int port = FreePortAllocator.next();
    var command =
        switch (cloud) {
          // It has no telemetry, and uses Google's services only if it is told to publish events.
          case GCS -> "fake-gcs-server -scheme http -backend memory -host 127.0.0.1 -port ";
          case AZURE ->
              "azurite-blob --disableTelemetry --inMemoryPersistence --silent"
                  + " --disableProductStyleUrl --blobHost 127.0.0.1 --blobPort ";
        };
    var builder = new ProcessBuilder((command + port).split(" ")).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH", "HOME"));
    builder.environment().put("AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY);
    builder.environment().put("APPLICATION_INSIGHTS_NO_STATSBEAT", "true");
    var emulator = new BucketEmulator(cloud, port, builder.start());
    try {
      emulator.awaitListening();
      emulator.createBucket();
      return emulator;
    } catch (IOException | RuntimeException e) {
      emulator.close();
      throw e;
    }
  }

  private void awaitListening() throws IOException {
    var output = process.inputReader(UTF_8);
    var lines = new StringBuilder();
    while (!lines.toString().matches("(?s).*(server started at|successfully listens on).*")) {
      var line = output.readLine();
      if (line == null) {
        throw new IOException("the emulator has ended: " + lines);
      }
      lines.append(line).append('\n');
    }
    // Its log would otherwise fill the pipe.
    Thread.ofPlatform().daemon().start(() -> output.lines().forEach(_ -> {}));
  }

  private void createBucket() throws IOException {
    if (cloud == Cloud.AZURE) {
      container().create();
      return;
    }
    var response =
        new BucketHttp(HttpConnector.DEFAULT)
            .send(
                "POST",
                URI.create("http://127.0.0.1:" + port + "/storage/v1/b"),
                List.of(Map.entry("Content-Type", "application/json")),
                new BucketHttp.Body(
                    -1, out -> out.write(("{\"name\": \"" + BUCKET + "\"}").getBytes(UTF_8))));
    response.content().close();
    if (response.status() != 200) {
      throw new IOException("creating the bucket failed with status " + response.status());
    }
  }

  /** Returns Microsoft's client for the container in Azurite. */
  BlobContainerClient container() {
    var settings = (AzureBucketSettings) settings();
    return new BlobContainerClientBuilder()
        .endpoint(settings.endpoint().toString())
        .containerName(BUCKET)
        .serviceVersion(BlobServiceVersion.V2023_11_03)
        .credential(new StorageSharedKeyCredential(ACCOUNT, KEY))
        .httpClient(new AzureHttpClient(HttpConnector.DEFAULT))
        .buildClient();
  }

  public BucketSettings settings() {
    return settings("127.0.0.1", BUCKET, "");
  }

  BucketSettings settings(String host, String bucket, String prefix) {
    var url = "http://" + host + ":" + port;
    return switch (cloud) {
      case GCS ->
          new GcsBucketSettings(bucket, prefix, new GcsCredentials.Anonymous(), URI.create(url));
      case AZURE ->
          new AzureBucketSettings(
              ACCOUNT,
              bucket,
              prefix,
              new AzureCredentials.AccessKey(KEY),
              URI.create(url + "/" + ACCOUNT));
    };
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }
}
