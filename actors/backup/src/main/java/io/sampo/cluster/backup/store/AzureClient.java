package io.sampo.cluster.backup.store;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.rest.Response;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.DeleteSnapshotsOptionType;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.options.BlockBlobStageBlockOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.google.common.base.Throwables;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The API of Azure Blob Storage. The tag of a blob is its ETag, without quotes. */
final class AzureClient implements BucketClient {
  /** Has all that is needed. Emulators and private clouds reject versions that are too new. */
  private static final BlobServiceVersion VERSION = BlobServiceVersion.V2023_11_03;

  private static final HttpHeaderName VERSION_HEADER = HttpHeaderName.fromString("x-ms-version");
  private static final HttpHeaderName ERROR_HEADER = HttpHeaderName.fromString("x-ms-error-code");

  /** An account with a hierarchical namespace presents a folder as a blob with this mark. */
  private static final HttpHeaderName FOLDER_HEADER =
      HttpHeaderName.fromString("x-ms-meta-hdi_isfolder");

  private static final int MAX_BLOCKS = 50_000;

  /**
   * Azure reads a backslash as a slash, resolves {@code ..} and drops trailing dots. Such a key
   * could name a blob of another collection, prefix or container.
   */
  private static final Pattern REWRITTEN_KEY = Pattern.compile("\\\\|\\.(/|$)");

  private final AzureBucketSettings settings;
  private final BlobContainerClient container;

  AzureClient(AzureBucketSettings settings, HttpConnector connector, HttpConnector metadata) {
    this.settings = settings;
    container =
        new BlobContainerClientBuilder()
            .endpoint(AzurePipelines.PLACEHOLDER)
            .containerName(settings.bucket())
            .serviceVersion(VERSION)
            .pipeline(AzurePipelines.forStorage(settings, connector, metadata))
            .buildClient();
  }

  @Override
  public Page list(String prefix, @Nullable String page) throws IOException {
    var options = new ListBlobsOptions().setPrefix(prefix);
    var listing = container.listBlobsByHierarchy("/", options, null);
    var found = send(prefix, () -> listing.iterableByPage(page).iterator().next());
    return new Page(
        found.getValue().stream().filter(item -> !item.isPrefix()).map(this::describe).toList(),
        found.getValue().stream().filter(BlobItem::isPrefix).map(BlobItem::getName).toList(),
        found.getContinuationToken());
  }

  private StoredFile describe(BlobItem item) {
    var it = item.getProperties();
    return describe(
        item.getName(),
        it.getContentLength(),
        it.getLastModified(),
        it.getAccessTier(),
        it.getETag());
  }

  private StoredFile describe(
      String key, long sizeBytes, OffsetDateTime written, @Nullable AccessTier tier, String eTag) {
    return new StoredFile(
        key.substring(settings.prefix().length()),
        sizeBytes,
        written.toInstant(),
        AccessTier.ARCHIVE.equals(tier),
        eTag.replace("\"", ""));
  }

  @Override
  public Optional<StoredFile> find(String key) throws IOException {
    return properties(key)
        .filter(found -> !isFolder(found))
        .map(Response::getValue)
        .map(it ->
            describe(
                key, it.getBlobSize(), it.getLastModified(), it.getAccessTier(), it.getETag()));
  }

  private Optional<Response<BlobProperties>> properties(String key) throws IOException {
    return sendUnless(
        "BlobNotFound", key, () -> blob(key).getPropertiesWithResponse(null, null, Context.NONE));
  }

  private static boolean isFolder(Response<BlobProperties> blob) {
    return Boolean.parseBoolean(blob.getHeaders().getValue(FOLDER_HEADER));
  }

  /** Streams one response. The library's own stream would buffer a request per 4 MB. */
  @Override
  public Download get(String key, @Nullable String range, @Nullable String tag) throws IOException {
    var request =
        new HttpRequest(HttpMethod.GET, blob(key).getBlobUrl())
            .setHeader(VERSION_HEADER, VERSION.getVersion())
            .setHeader(HttpHeaderName.RANGE, range)
            .setHeader(HttpHeaderName.IF_MATCH, quote(tag));
    var response =
        send(key, () -> container.getHttpPipeline().sendSync(request, AzureHttpClient.STREAMING));
    if (response.getStatusCode() >= 300) {
      throw toException(key, response.getStatusCode(), response.getHeaderValue(ERROR_HEADER));
    }
    var length = response.getHeaderValue(HttpHeaderName.CONTENT_LENGTH);
    var eTag = response.getHeaderValue(HttpHeaderName.ETAG);
    return new Download(
        response.getBodyAsBinaryData().toStream(),
        length == null ? -1 : Long.parseLong(length),
        response.getHeaderValue(HttpHeaderName.CONTENT_RANGE) != null,
        eTag == null ? null : eTag.replace("\"", ""));
  }

  private static @Nullable String quote(@Nullable String tag) {
    return tag == null ? null : '"' + tag + '"';
  }

  @Override
  public void put(String key, UploadContent content, @Nullable String tag) throws IOException {
    try (var in = content.open()) {
      var options =
          new BlockBlobSimpleUploadOptions(BinaryData.fromStream(in, content.sizeBytes()))
              .setContentMd5(content.md5())
              .setRequestConditions(new BlobRequestConditions().setIfMatch(quote(tag)));
      send(key, () -> blob(key).uploadWithResponse(options, null, Context.NONE));
    }
  }

  /** The blocks of an abandoned upload expire after a week. */
  @Override
  public void putInParts(String key, Path file, long sizeBytes, BucketRetrier retrier) {
    long blockBytes = Math.max(PART_BYTES, Math.ceilDiv(sizeBytes, MAX_BLOCKS));
    var ids = new ArrayList<String>();
    for (long at = 0; at < sizeBytes; at += blockBytes) {
      var block = UploadContent.of(file, at, Math.min(blockBytes, sizeBytes - at));
      var md5 = block.md5();
      var id = blockId(ids.size(), md5);
      retrier.run(() -> putBlock(key, id, block, md5));
      ids.add(id);
    }
    retrier.run(() -> commit(key, ids));
  }

  private void commit(String key, List<String> ids) throws IOException {
    var lost = "InvalidBlockList";
    if (sendUnless(lost, key, () -> blob(key).commitBlockList(ids, true)).isEmpty()) {
      throw new LostUploadException(BucketException.ofResponse(400, lost));
    }
  }

  /**
   * All uploads of a blob share its blocks, and a commit discards those that it does not list. With
   * these ids, two peers that upload the same file both succeed, and different files never mix.
   */
  private static String blockId(int index, byte[] md5) {
    var id = ByteBuffer.allocate(Integer.BYTES + md5.length).putInt(index).put(md5);
    return Base64.getEncoder().encodeToString(id.array());
  }

  private void putBlock(String key, String id, UploadContent block, byte[] md5) throws IOException {
    try (var in = block.open()) {
      var options =
          new BlockBlobStageBlockOptions(id, BinaryData.fromStream(in, block.sizeBytes()))
              .setContentMd5(md5);
      send(key, () -> blob(key).stageBlockWithResponse(options, null, Context.NONE));
    }
  }

  /** Azure deletes a blob only together with its own snapshots. */
  @Override
  public void delete(String key) throws IOException {
    sendUnless("BlobNotFound", key, () -> deleteBlob(key, DeleteSnapshotsOptionType.INCLUDE));
  }

  @Override
  public void deleteEmptyFolder(String key) throws IOException {
    if (properties(key).filter(AzureClient::isFolder).isPresent()) {
      var harmless = "BlobNotFound|DirectoryIsNotEmpty|OperationNotSupportedOnDirectory";
      sendUnless(harmless, key, () -> deleteBlob(key, null));
    }
  }

  private Object deleteBlob(String key, @Nullable DeleteSnapshotsOptionType snapshots) {
    return blob(key).deleteWithResponse(snapshots, null, null, Context.NONE);
  }

  private BlockBlobClient blob(String key) {
    return container.getBlobClient(key).getBlockBlobClient();
  }

  /** Returns empty for an error whose code matches the pattern. */
  private <T> Optional<T> sendUnless(String codes, String key, Supplier<T> request)
      throws IOException {
    return send(
        key,
        () -> {
          try {
            return Optional.of(request.get());
          } catch (BlobStorageException e) {
            if (String.valueOf(e.getErrorCode()).matches(codes)) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  private <T> T send(String key, Supplier<T> request) throws IOException {
    if (REWRITTEN_KEY.matcher(key).find()) {
      throw RejectedException.badInput(
          "Azure allows no backslash in a name, and no dot at the end of its parts: " + key);
    }
    try {
      return request.get();
    } catch (BlobStorageException e) {
      throw toException(key, e.getStatusCode(), e.getResponse().getHeaderValue(ERROR_HEADER));
    } catch (RuntimeException e) {
      for (var cause : Throwables.getCausalChain(e)) {
        if (cause instanceof IOException failure) {
          throw failure;
        }
      }
      throw BucketException.ofSettings(Throwables.getRootCause(e).toString());
    }
  }

  /** Shows only the error's code, because its text quotes signatures. */
  private BucketException toException(String key, int status, @Nullable String code) {
    if ("BlobArchived".equals(code)) {
      throw RejectedException.badInput(
          "%s is archived in %s; rehydrate the blob in Azure first"
              .formatted(key.substring(settings.prefix().length()), settings));
    }
    return BucketException.ofResponse(
        status,
        "ContainerNotFound".equals(code)
            ? "the container does not exist"
            : Objects.requireNonNullElse(code, "no reason is given"));
  }
}
