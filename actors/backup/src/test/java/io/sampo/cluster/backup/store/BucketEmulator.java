package io.sampo.cluster.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An emulator of a cloud with the empty bucket {@code backups}, on free loopback ports. That of S3
 * is SeaweedFS. {@code ./dev test --long} installs the programs.
 */
public final class BucketEmulator implements AutoCloseable {
  /** The clouds that have an emulator. */
  public enum Cloud {
    S3,
    GCS,
    AZURE
  }

  private static final String BUCKET = "backups";
  private static final String ACCOUNT = "sampo";
  private static final String KEY = Base64.getEncoder().encodeToString("test key".getBytes(UTF_8));

  private final Cloud cloud;
  private final int port;
  private final List<Path> files;
  private final Process process;

  private BucketEmulator(Cloud cloud, int port, List<Path> files, Process process) {
    this.cloud = cloud;
    this.port = port;
    this.files = files;
    this.process = process;
  }

  public static BucketEmulator start(Cloud cloud) throws IOException {
    int port = FreePortAllocator.next();
    var folder = Files.createTempDirectory("sampo-emulator");
    var command =
        switch (cloud) {
          case S3 ->
              "weed server -master.telemetry=false -ip=127.0.0.1 -dir=. -master.peers=none"
                  + " -master.volumeSizeLimitMB=256 -volume.max=32 -volume.minFreeSpace=0 -filer.localSocket=filer.sock"
                  + " -s3 -s3.localSocket=s3.sock -s3.port.iceberg=0"
                  + innerPorts()
                  + " -s3.port=";
          // It has no telemetry, and uses Google's services only if it is told to publish events.
          case GCS -> "fake-gcs-server -scheme http -backend memory -host 127.0.0.1 -port ";
          case AZURE ->
              "azurite-blob --disableTelemetry --inMemoryPersistence --silent"
                  + " --disableProductStyleUrl --blobHost 127.0.0.1 --blobPort ";
        };
    var builder = new ProcessBuilder((command + port).split(" ")).redirectErrorStream(true);
    builder.directory(folder.toFile());
    builder.environment().keySet().retainAll(List.of("PATH", "HOME"));
    builder.environment().put("AWS_ACCESS_KEY_ID", ACCOUNT);
    builder.environment().put("AWS_SECRET_ACCESS_KEY", KEY);
    builder.environment().put("AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY);
    builder.environment().put("APPLICATION_INSIGHTS_NO_STATSBEAT", "true");
    var files = Stream.concat(Stream.of(folder), socketFiles(command)).toList();
    var emulator = new BucketEmulator(cloud, port, files, builder.start());
    try {
      emulator.awaitListening();
      emulator.createBucket();
      return emulator;
    } catch (IOException | RuntimeException e) {
      emulator.close();
      throw e;
    }
  }

  /** Returns the options for the ports on which the parts of SeaweedFS reach each other. */
  private static String innerPorts() {
    return Stream.of(
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc")
        .map(option -> " -" + option + "=" + FreePortAllocator.next())
        .collect(Collectors.joining());
  }

  /** SeaweedFS adds a socket file to each of its gRPC ports, and has no option for their folder. */
  private static Stream<Path> socketFiles(String command) {
    return Pattern.compile("-(\\w+)\\.port\\.grpc=(\\d+)")
        .matcher(command)
        .results()
        .map(port ->
            Path.of("/tmp/seaweedfs-%s-grpc-%s.sock".formatted(port.group(1), port.group(2))));
  }

  private void awaitListening() throws IOException {
    var output = process.inputReader(UTF_8);
    var lines = new StringBuilder();
    while (!lines
        .toString()
        .matches("(?s).*(server started at|successfully listens on|S3 API Server).*")) {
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
    switch (cloud) {
      case S3 -> createS3Bucket();
      case GCS -> createGcsBucket();
      case AZURE -> container().create();
    }
  }

  private void createS3Bucket() {
    try (var client =
        S3ClientFactory.of(
            (S3BucketSettings) settings(), HttpConnector.DEFAULT, S3ClientFactory.FIRST_BACKOFF)) {
      client.createBucket(request -> request.bucket(BUCKET));
    }
  }

  private void createGcsBucket() throws IOException {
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
        .httpClient(new AzureHttpClient(new BucketHttp(HttpConnector.DEFAULT)::send))
        .buildClient();
  }

  public BucketSettings settings() {
    return settings("127.0.0.1", BUCKET, "");
  }

  BucketSettings settings(String host, String bucket, String prefix) {
    var url = "http://" + host + ":" + port;
    return switch (cloud) {
      case S3 ->
          new S3BucketSettings(
              bucket,
              prefix,
              "us-east-1",
              new S3Credentials.Keys(ACCOUNT, KEY, Optional.empty()),
              Optional.of(URI.create(url)),
              false,
              S3Encryption.DEFAULT);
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
    files.forEach(LocalDisk.INSTANCE::delete);
  }
}
