package io.sampo.cluster.backup.store;

import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Sends the requests of a store to S3. The SDK retries them itself, because it also corrects a
 * skewed clock. So its errors are final, and only logins and lost uploads are left to the {@link
 * BucketRetrier}.
 */
record S3BucketClient(S3BucketSettings settings, S3Client client) implements BucketClient {
  private static final int MAX_PARTS = 10_000;
  private static final String BINARY = "application/octet-stream";

  private static final Set<ObjectStorageClass> ARCHIVES =
      EnumSet.of(ObjectStorageClass.GLACIER, ObjectStorageClass.DEEP_ARCHIVE);

  @Override
  public Page list(String prefix, @Nullable String page) throws IOException {
    var listing =
        call(() ->
            client.listObjectsV2(request ->
                request
                    .bucket(settings.bucket())
                    .prefix(prefix)
                    .delimiter("/")
                    .continuationToken(page)));
    return new Page(
        listing.contents().stream()
            .map(found ->
                new StoredFile(
                    name(found.key()),
                    found.size(),
                    found.lastModified(),
                    ARCHIVES.contains(found.storageClass()),
                    found.eTag()))
            .toList(),
        listing.commonPrefixes().stream().map(CommonPrefix::prefix).toList(),
        listing.nextContinuationToken());
  }

  @Override
  public Optional<StoredFile> find(String key) throws IOException {
    return call(() -> {
      try {
        var found =
            read(headers ->
                client.headObject(request ->
                    request.bucket(settings.bucket()).key(key).overrideConfiguration(headers)));
        return Optional.of(
            new StoredFile(
                name(key),
                found.contentLength(),
                found.lastModified(),
                ARCHIVES.contains(ObjectStorageClass.fromValue(found.storageClassAsString())),
                found.eTag()));
      } catch (NoSuchKeyException _) {
        return Optional.empty();
      }
    });
  }

  @Override
  public Download get(String key, @Nullable String range, @Nullable String tag) throws IOException {
    var content =
        call(() -> {
          try {
            return read(headers ->
                client.getObject(request ->
                    request
                        .bucket(settings.bucket())
                        .key(key)
                        .range(range)
                        .ifMatch(tag)
                        .overrideConfiguration(headers)));
          } catch (InvalidObjectStateException _) {
            throw RejectedException.badInput(
                "%s is archived in %s; restore the object in S3 first"
                    .formatted(name(key), settings));
          }
        });
    var response = content.response();
    boolean isRange = response.contentRange() != null;
    if (range != null && !isRange) {
      content.abort(); // closing it would first read the whole object
    }
    return new Download(
        content,
        Objects.requireNonNullElse(response.contentLength(), -1L),
        isRange,
        response.eTag());
  }

  /** S3 answers 400 to a customer key for an object that was stored before that key was set. */
  private <T> T read(Function<Consumer<AwsRequestOverrideConfiguration.Builder>, T> request) {
    try {
      return request.apply(settings.encryption()::onAccess);
    } catch (S3Exception e) {
      if (e.statusCode() != 400 || !settings.encryption().hasCustomerKey()) {
        throw e;
      }
      return request.apply(_ -> {});
    }
  }

  @Override
  public void putInParts(String key, Path file, long sizeBytes, BucketRetrier retrier) {
    var upload =
        retrier.call(() ->
            call(() ->
                client
                    .createMultipartUpload(request ->
                        request
                            .bucket(settings.bucket())
                            .key(key)
                            .overrideConfiguration(settings.encryption()::onCreation))
                    .uploadId()));
    boolean complete = false;
    try {
      var parts = send(key, file, sizeBytes, upload, retrier);
      retrier.run(() ->
          callInUpload(() ->
              client.completeMultipartUpload(request ->
                  request
                      .bucket(settings.bucket())
                      .key(key)
                      .uploadId(upload)
                      .overrideConfiguration(settings.encryption()::onAccess)
                      .multipartUpload(all -> all.parts(parts)))));
      complete = true;
    } finally {
      if (!complete) {
        abortUpload(key, upload);
      }
    }
  }

  private List<CompletedPart> send(
      String key, Path file, long size, String upload, BucketRetrier retrier) {
    long most = Math.max(PART_BYTES, (size + MAX_PARTS - 1) / MAX_PARTS);
    var parts = new ArrayList<CompletedPart>();
    for (long at = 0; at < size; at += most) {
      int number = parts.size() + 1;
      var content = UploadContent.of(file, at, Math.min(most, size - at));
      var sent =
          retrier.call(() ->
              callInUpload(() ->
                  client.uploadPart(
                      request ->
                          request
                              .bucket(settings.bucket())
                              .key(key)
                              .uploadId(upload)
                              .partNumber(number)
                              .overrideConfiguration(settings.encryption()::onAccess)
                              .contentMD5(md5(content)),
                      body(content))));
      parts.add(CompletedPart.builder().partNumber(number).eTag(sent.eTag()).build());
    }
    return parts;
  }

  /** Aborts a multipart upload, because S3 bills for orphaned parts. */
  private void abortUpload(String key, String upload) {
    try {
      client.abortMultipartUpload(
          request -> request.bucket(settings.bucket()).key(key).uploadId(upload));
    } catch (SdkException _) {
      // The caller reports the original failure.
    }
  }

  /**
   * Some compatible services reject {@code If-Match}, or fail it although the tag matches. They get
   * a plain write.
   */
  @Override
  public void put(String key, UploadContent content, @Nullable String tag) throws IOException {
    if (tag != null) {
      if (call(() -> putIfMatch(key, content, tag))) {
        return;
      }
      if (find(key).filter(now -> tag.equals(now.tag())).isEmpty()) {
        throw BucketException.ofResponse(412, "the object has changed");
      }
    }
    call(() -> putObject(key, content, null));
  }

  private boolean putIfMatch(String key, UploadContent content, String tag) throws BucketException {
    try {
      putObject(key, content, tag);
      return true;
    } catch (S3Exception e) {
      return switch (e.statusCode()) {
        case 400, 404, 412, 501 -> false;
        case 409 -> throw BucketException.ofConcurrentWrite();
        default -> throw e;
      };
    }
  }

  private PutObjectResponse putObject(String key, UploadContent content, @Nullable String tag) {
    return client.putObject(
        request ->
            request
                .bucket(settings.bucket())
                .key(key)
                .contentMD5(md5(content))
                .ifMatch(tag)
                .overrideConfiguration(settings.encryption()::onCreation),
        body(content));
  }

  private static RequestBody body(UploadContent content) {
    return RequestBody.fromContentProvider(content::open, content.sizeBytes(), BINARY);
  }

  /** Computes the Content-MD5 header, which buckets with Object Lock require. */
  private static String md5(UploadContent content) {
    return Base64.getEncoder().encodeToString(content.md5());
  }

  @Override
  public void delete(String key) throws IOException {
    call(() -> {
      try {
        client.deleteObject(request -> request.bucket(settings.bucket()).key(key));
      } catch (S3Exception e) {
        if (!isMissingKey(e)) {
          throw e;
        }
      }
      return Removal.DONE;
    });
  }

  /** Google's service reports the deletion of a missing key as an error. */
  private static boolean isMissingKey(S3Exception error) {
    return error.statusCode() == 404 && !(error instanceof NoSuchBucketException);
  }

  @Override
  public Removal tryDelete(String key) {
    try {
      client.deleteObject(request ->
          request
              .bucket(settings.bucket())
              .key(key)
              .overrideConfiguration(call -> call.addPlugin(S3ClientFactory::disableRetries)));
      return Removal.DONE;
    } catch (S3Exception e) {
      if (isMissingKey(e)) {
        return Removal.DONE;
      }
      return switch (e.statusCode()) {
        case 408, 409, 429, 500, 503 -> Removal.FAILED;
        default -> {
          if (e.statusCode() < 500) {
            throw failed(e);
          }
          // A gateway gave up, but the service behind it may have the request.
          yield Removal.UNKNOWN;
        }
      };
    } catch (SdkException _) {
      return Removal.UNKNOWN;
    }
  }

  private String name(String key) {
    return key.substring(settings.prefix().length());
  }

  /** An early error may lack its code, so any status 404 means that the upload is lost. */
  private <T> T callInUpload(BucketRetrier.Attempt<T> request) throws IOException {
    return call(() -> {
      try {
        return request.send();
      } catch (S3Exception e) {
        if (isMissingKey(e) || "NoSuchUpload".equals(e.awsErrorDetails().errorCode())) {
          throw new LostUploadException(BucketException.ofResponse(e.statusCode(), "NoSuchUpload"));
        }
        throw e;
      }
    });
  }

  private <T> T call(BucketRetrier.Attempt<T> request) throws IOException {
    try {
      return request.send();
    } catch (S3Exception e) {
      throw failed(e);
    } catch (SdkException e) {
      if (e.getCause() instanceof BucketException login) {
        throw login;
      }
      throw failed(settings + " cannot be reached: " + e.getMessage());
    }
  }

  private RejectedException failed(S3Exception error) {
    var details = error.awsErrorDetails();
    var reason =
        Stream.of(details.errorCode(), details.errorMessage())
            .filter(Objects::nonNull)
            .reduce((code, message) -> code + ": " + message)
            .orElse("no reason is given");
    return failed("%s answers with status %d: %s".formatted(settings, error.statusCode(), reason));
  }

  private static RejectedException failed(String reason) {
    return RejectedException.unavailable("The store of snapshots " + reason);
  }
}
