package io.sampo.cluster.snapshot;

import io.sampo.storage.io.WholeFiles;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A bucket of S3. Large files go there in parts, which are read from the disk while they are sent.
 */
record BucketStore(BucketSettings settings, S3Client client) implements SnapshotStore {
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);
  private static final Duration LONGEST_CONNECT = Duration.ofSeconds(10);

  /** A part that fails is sent again as a whole. S3 takes none below 5 MiB but the last. */
  private static final long SMALLEST_PART_BYTES = 16L << 20;

  private static final int MOST_PARTS = 10_000;
  private static final String BINARY = "application/octet-stream";

  /** Asks nothing but the bucket itself, and that only when it is used. */
  static BucketStore open(BucketSettings settings) {
    var client =
        S3Client.builder()
            .region(Region.of(settings.region()))
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(settings.accessKey(), settings.secretKey())))
            .defaultsMode(DefaultsMode.STANDARD)
            // Not all that speaks the protocol knows the checksums that are optional in it.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(LONGEST_CONNECT)
                    .socketTimeout(LONGEST_SILENCE));
    settings
        .endpoint()
        .ifPresent(endpoint -> client.endpointOverride(endpoint).forcePathStyle(true));
    return new BucketStore(settings, client.build());
  }

  @Override
  public List<Kept> list(String folder) {
    var prefix = key(folder.isEmpty() ? "" : folder + "/");
    return asked(
        () ->
            client
                .listObjectsV2Paginator(
                    request -> request.bucket(settings.bucket()).prefix(prefix).delimiter("/"))
                .contents()
                .stream()
                .map(
                    found ->
                        new Kept(
                            found.key().substring(settings.prefix().length()),
                            found.size(),
                            found.lastModified()))
                .sorted(Comparator.comparing(Kept::name))
                .toList());
  }

  @Override
  public Optional<Kept> find(String name) {
    return asked(
        () -> {
          try {
            var found =
                client.headObject(request -> request.bucket(settings.bucket()).key(key(name)));
            return Optional.of(new Kept(name, found.contentLength(), found.lastModified()));
          } catch (NoSuchKeyException _) {
            return Optional.empty();
          }
        });
  }

  @Override
  public InputStream read(String name) {
    return asked(
        () -> client.getObject(request -> request.bucket(settings.bucket()).key(key(name))));
  }

  @Override
  public void add(Path file, String name) {
    long size = WholeFiles.size(file);
    if (size <= SMALLEST_PART_BYTES) {
      asked(
          () ->
              client.putObject(
                  request -> request.bucket(settings.bucket()).key(key(name)),
                  part(file, 0, size)));
    } else {
      addInParts(file, size, name);
    }
  }

  private void addInParts(Path file, long size, String name) {
    var upload =
        asked(
            () ->
                client
                    .createMultipartUpload(
                        request -> request.bucket(settings.bucket()).key(key(name)))
                    .uploadId());
    boolean complete = false;
    try {
      var parts = send(file, size, name, upload);
      asked(
          () ->
              client.completeMultipartUpload(
                  request ->
                      request
                          .bucket(settings.bucket())
                          .key(key(name))
                          .uploadId(upload)
                          .multipartUpload(all -> all.parts(parts))));
      complete = true;
    } finally {
      if (!complete) {
        giveUp(name, upload);
      }
    }
  }

  private List<CompletedPart> send(Path file, long size, String name, String upload) {
    long most = Math.max(SMALLEST_PART_BYTES, (size + MOST_PARTS - 1) / MOST_PARTS);
    var parts = new ArrayList<CompletedPart>();
    for (long at = 0; at < size; at += most) {
      int number = parts.size() + 1;
      var content = part(file, at, Math.min(most, size - at));
      var sent =
          asked(
              () ->
                  client.uploadPart(
                      request ->
                          request
                              .bucket(settings.bucket())
                              .key(key(name))
                              .uploadId(upload)
                              .partNumber(number),
                      content));
      parts.add(CompletedPart.builder().partNumber(number).eTag(sent.eTag()).build());
    }
    return parts;
  }

  /** Parts that stay would be paid for. */
  private void giveUp(String name, String upload) {
    try {
      client.abortMultipartUpload(
          request -> request.bucket(settings.bucket()).key(key(name)).uploadId(upload));
    } catch (SdkException _) {
      // what went wrong before is told
    }
  }

  /** Read anew for each attempt. */
  private static RequestBody part(Path file, long offsetBytes, long lengthBytes) {
    return RequestBody.fromContentProvider(
        () -> WholeFiles.read(file, offsetBytes, lengthBytes), lengthBytes, BINARY);
  }

  @Override
  public void write(String name, byte[] content) {
    asked(
        () ->
            client.putObject(
                request -> request.bucket(settings.bucket()).key(key(name)),
                RequestBody.fromBytes(content)));
  }

  @Override
  public void remove(String name) {
    asked(() -> client.deleteObject(request -> request.bucket(settings.bucket()).key(key(name))));
  }

  private String key(String name) {
    return settings.prefix() + name;
  }

  private <T> T asked(Supplier<T> question) {
    try {
      return question.get();
    } catch (S3Exception e) {
      throw failed(
          "%s answers with status %d: %s"
              .formatted(settings, e.statusCode(), e.awsErrorDetails().errorMessage()));
    } catch (SdkException e) {
      throw failed(settings + " cannot be reached: " + e.getMessage());
    }
  }

  private static RefusedException failed(String why) {
    return new RefusedException(new Refusal.Internal("The store of snapshots " + why));
  }
}
