package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A snapshot store in an S3 bucket. Large files are streamed from disk as multipart uploads.
 *
 * @param retrier repeats what the SDK does not: logins and lost uploads
 */
record S3SnapshotStore(S3BucketSettings settings, S3Client client, BucketRetrier retrier)
    implements SnapshotStore {
  /**
   * The minimum part size of a multipart upload. It is above S3's minimum of 5 MiB, and small
   * enough that resending a failed part is cheap.
   */
  private static final long MIN_PART_BYTES = 16L << 20;

  private static final int MAX_PARTS = 10_000;
  private static final String BINARY = "application/octet-stream";

  private static final Set<ObjectStorageClass> ARCHIVES =
      EnumSet.of(ObjectStorageClass.GLACIER, ObjectStorageClass.DEEP_ARCHIVE);

  /**
   * Covers the 15 minutes for which S3 accepts a signed request, and the 18 that all attempts of
   * {@link #remove} can take, with which release 0.2.0 deletes data files.
   */
  private static final Duration MAX_REMOVAL_DELAY = Duration.ofMinutes(20);

  static S3SnapshotStore open(
      S3BucketSettings settings, HttpConnector connector, Consumer<Duration> pause) {
    return new S3SnapshotStore(
        settings,
        S3ClientFactory.of(settings, connector, S3ClientFactory.FIRST_BACKOFF),
        new BucketRetrier(settings, pause));
  }

  @Override
  public List<StoredFile> list(String folder) {
    var prefix = key(folder.isEmpty() ? "" : folder + "/");
    return callS3(() ->
        client
            .listObjectsV2Paginator(
                request -> request.bucket(settings.bucket()).prefix(prefix).delimiter("/"))
            .contents()
            .stream()
            .map(found ->
                new StoredFile(
                    found.key().substring(settings.prefix().length()),
                    found.size(),
                    found.lastModified(),
                    ARCHIVES.contains(found.storageClass()),
                    found.eTag()))
            .sorted(Comparator.comparing(StoredFile::name))
            .toList());
  }

  @Override
  public List<String> listFolders(String folder) {
    var prefix = key(folder + "/");
    return callS3(() ->
        client
            .listObjectsV2Paginator(
                request -> request.bucket(settings.bucket()).prefix(prefix).delimiter("/"))
            .commonPrefixes()
            .stream()
            .map(found -> found.prefix().substring(prefix.length(), found.prefix().length() - 1))
            .toList());
  }

  @Override
  public Optional<StoredFile> find(String name) {
    return callS3(() -> {
      try {
        var found = client.headObject(request -> request.bucket(settings.bucket()).key(key(name)));
        return Optional.of(
            new StoredFile(
                name,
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
  public InputStream read(String name) {
    var first = get(name, null, null);
    Long length = first.response().contentLength();
    return length == null ? first : resuming(name, first, 0, length);
  }

  @Override
  public InputStream read(String name, long offsetBytes, long lengthBytes) {
    var first = get(name, range(offsetBytes, lengthBytes), null);
    return resuming(name, first, offsetBytes, lengthBytes);
  }

  /**
   * Wraps a download so that it resumes after a broken connection. The ETag check fails the resume
   * if the object was replaced.
   */
  private InputStream resuming(
      String name, ResponseInputStream<GetObjectResponse> first, long offset, long length) {
    var tag = first.response().eTag();
    return new ResumableDownloadStream(
        first, length, read -> get(name, range(offset + read, length - read), tag));
  }

  private static String range(long offsetBytes, long lengthBytes) {
    return "bytes=" + offsetBytes + "-" + (offsetBytes + lengthBytes - 1);
  }

  private ResponseInputStream<GetObjectResponse> get(
      String name, @Nullable String range, @Nullable String tag) {
    var content =
        callS3(() -> {
          try {
            return client.getObject(request ->
                request.bucket(settings.bucket()).key(key(name)).range(range).ifMatch(tag));
          } catch (InvalidObjectStateException _) {
            throw new RejectedException(
                new Rejection.BadInput(
                    "%s is archived in %s; restore the object in S3 first"
                        .formatted(name, settings)));
          }
        });
    if (range != null && content.response().contentRange() == null) {
      content.abort();
      throw failed(settings + " does not serve byte ranges");
    }
    return content;
  }

  @Override
  public void add(Path file, String name) {
    long size = ImmutableFileOperations.size(file);
    if (size <= MIN_PART_BYTES) {
      put(name, part(file, 0, size));
    } else {
      retrier.upload(() -> addInParts(file, size, name));
    }
  }

  private void addInParts(Path file, long size, String name) {
    var upload =
        callS3(() ->
            client
                .createMultipartUpload(request -> request.bucket(settings.bucket()).key(key(name)))
                .uploadId());
    boolean complete = false;
    try {
      var parts = send(file, size, name, upload);
      callS3(() ->
          client.completeMultipartUpload(request ->
              request
                  .bucket(settings.bucket())
                  .key(key(name))
                  .uploadId(upload)
                  .multipartUpload(all -> all.parts(parts))));
      complete = true;
    } finally {
      if (!complete) {
        abortUpload(name, upload);
      }
    }
  }

  private List<CompletedPart> send(Path file, long size, String name, String upload) {
    long most = Math.max(MIN_PART_BYTES, (size + MAX_PARTS - 1) / MAX_PARTS);
    var parts = new ArrayList<CompletedPart>();
    for (long at = 0; at < size; at += most) {
      int number = parts.size() + 1;
      var content = part(file, at, Math.min(most, size - at));
      var sent =
          callS3(() ->
              client.uploadPart(
                  request ->
                      request
                          .bucket(settings.bucket())
                          .key(key(name))
                          .uploadId(upload)
                          .partNumber(number)
                          .contentMD5(md5(content)),
                  content));
      parts.add(CompletedPart.builder().partNumber(number).eTag(sent.eTag()).build());
    }
    return parts;
  }

  /** Aborts a multipart upload, because S3 bills for orphaned parts. */
  private void abortUpload(String name, String upload) {
    try {
      client.abortMultipartUpload(
          request -> request.bucket(settings.bucket()).key(key(name)).uploadId(upload));
    } catch (SdkException _) {
      // The caller reports the original failure.
    }
  }

  /** Returns a request body that rereads the file range on each retry. */
  private static RequestBody part(Path file, long offsetBytes, long lengthBytes) {
    return RequestBody.fromContentProvider(
        () -> ImmutableFileOperations.read(file, offsetBytes, lengthBytes), lengthBytes, BINARY);
  }

  @Override
  public void write(String name, byte[] content) {
    put(name, RequestBody.fromBytes(content));
  }

  /**
   * Some compatible services reject {@code If-Match}, or fail it although the tag matches. They get
   * a plain write.
   */
  @Override
  public boolean replace(StoredFile seen, byte[] content) {
    if (callS3(() -> putIfMatch(seen, RequestBody.fromBytes(content)))) {
      return true;
    }
    boolean isUnchanged =
        find(seen.name()).filter(now -> Objects.equals(now.tag(), seen.tag())).isPresent();
    if (isUnchanged) {
      write(seen.name(), content);
    }
    return isUnchanged;
  }

  private boolean putIfMatch(StoredFile seen, RequestBody content) {
    try {
      putObject(seen.name(), content, seen.tag());
      return true;
    } catch (S3Exception e) {
      return switch (e.statusCode()) {
        case 400, 404, 409, 412, 501 -> false;
        default -> throw e;
      };
    }
  }

  private void put(String name, RequestBody content) {
    callS3(() -> putObject(name, content, null));
  }

  private PutObjectResponse putObject(String name, RequestBody content, @Nullable String tag) {
    return client.putObject(
        request ->
            request.bucket(settings.bucket()).key(key(name)).contentMD5(md5(content)).ifMatch(tag),
        content);
  }

  /** Computes the Content-MD5 header, which buckets with Object Lock require. */
  private static String md5(RequestBody content) {
    try (var in = content.contentStreamProvider().newStream()) {
      return Md5Utils.md5AsBase64(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void remove(String name) {
    callS3(() -> {
      try {
        client.deleteObject(request -> request.bucket(settings.bucket()).key(key(name)));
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
  public Removal tryRemove(String name) {
    try {
      client.deleteObject(request ->
          request
              .bucket(settings.bucket())
              .key(key(name))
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

  @Override
  public Duration maxRemovalDelay() {
    return MAX_REMOVAL_DELAY;
  }

  private String key(String name) {
    return settings.prefix() + name;
  }

  private <T> T callS3(Supplier<T> call) {
    return retrier.call(() -> {
      try {
        return call.get();
      } catch (S3Exception e) {
        var details = e.awsErrorDetails();
        if ("NoSuchUpload".equals(details.errorCode())) {
          throw new LostUploadException(
              BucketException.ofResponse(e.statusCode(), details.errorCode()));
        }
        throw failed(e);
      } catch (SdkException e) {
        if (e.getCause() instanceof BucketException login) {
          throw login;
        }
        throw failed(settings + " cannot be reached: " + e.getMessage());
      }
    });
  }

  private RejectedException failed(S3Exception error) {
    return failed(
        "%s answers with status %d: %s"
            .formatted(settings, error.statusCode(), error.awsErrorDetails().errorMessage()));
  }

  private static RejectedException failed(String reason) {
    return new RejectedException(new Rejection.Internal("The store of snapshots " + reason));
  }
}
