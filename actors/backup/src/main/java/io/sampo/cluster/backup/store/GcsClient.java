package io.sampo.cluster.backup.store;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.http.AbstractInputStreamContent;
import com.google.api.client.http.GenericUrl;
import com.google.api.client.http.HttpResponse;
import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.json.JsonHttpContent;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.model.StorageObject;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The JSON API of Google Cloud Storage. The tag of an object is its generation. */
final class GcsClient implements BucketClient {
  private static final String BINARY = "application/octet-stream";
  private static final String LISTED_FIELDS =
      "items(name,size,timeCreated,generation),prefixes,nextPageToken";

  private static final String MISSING_BUCKET = "404: The specified bucket does not exist";

  /** The status of a resumable upload that needs more parts. */
  private static final int INCOMPLETE = 308;

  private static final Pattern RECEIVED = Pattern.compile("bytes=0-(\\d{1,18})");

  private final GcsBucketSettings settings;
  private final Storage storage;

  GcsClient(GcsBucketSettings settings, HttpConnector connector, HttpConnector metadata) {
    this.settings = settings;
    var authorizer = GcsAuthorizer.of(settings.credentials(), connector, metadata);
    storage =
        new Storage.Builder(
                new GcsHttpTransport(new BucketHttp(connector)::send),
                GsonFactory.getDefaultInstance(),
                request -> {
                  request.setNumberOfRetries(0).setFollowRedirects(false).setLoggingEnabled(false);
                  authorizer.initialize(request);
                })
            .setRootUrl(settings.endpoint().toString())
            .setApplicationName("sampo")
            .build();
  }

  @Override
  public Page list(String prefix, @Nullable String page) throws IOException {
    var request = storage.objects().list(settings.bucket()).setPrefix(prefix).setDelimiter("/");
    var found = sendToBucket(request.setPageToken(page).setFields(LISTED_FIELDS)::execute);
    return new Page(
        Objects.requireNonNullElse(found.getItems(), List.<StorageObject>of()).stream()
            .map(this::describe)
            .toList(),
        Objects.requireNonNullElse(found.getPrefixes(), List.of()),
        found.getNextPageToken());
  }

  @Override
  public Optional<StoredFile> find(String key) throws IOException {
    return sendToObject(storage.objects().get(settings.bucket(), key)::execute).map(this::describe);
  }

  /** Every storage class can be read at once. A change of class alters only the update time. */
  private StoredFile describe(StorageObject object) {
    return new StoredFile(
        object.getName().substring(settings.prefix().length()),
        object.getSize() == null ? 0 : object.getSize().longValueExact(),
        Instant.ofEpochMilli(object.getTimeCreated().getValue()),
        false,
        String.valueOf(object.getGeneration()));
  }

  @Override
  public Download get(String key, @Nullable String range, @Nullable String tag) throws IOException {
    var request = storage.objects().get(settings.bucket(), key);
    request.setIfGenerationMatch(generation(tag)).getRequestHeaders().setRange(range);
    var response = send(request::executeMedia);
    var headers = response.getHeaders();
    return new Download(
        response.getContent(),
        Objects.requireNonNullElse(headers.getContentLength(), -1L),
        headers.getContentRange() != null,
        headers.getFirstHeaderStringValue("x-goog-generation"));
  }

  private static @Nullable Long generation(@Nullable String tag) {
    return tag == null ? null : Long.valueOf(tag);
  }

  @Override
  public void put(String key, UploadContent content, @Nullable String tag) throws IOException {
    var request =
        storage.objects().insert(settings.bucket(), metadata(key, content), adapt(content));
    request.setIfGenerationMatch(generation(tag)).setDisableGZipContent(true);
    request.getMediaHttpUploader().setDirectUploadEnabled(true);
    sendToBucket(request::execute);
  }

  private static StorageObject metadata(String key, UploadContent content) {
    return new StorageObject()
        .setName(key)
        .setContentType(BINARY)
        .setMd5Hash(Base64.getEncoder().encodeToString(content.md5()));
  }

  /**
   * Makes a resumable upload. The library's uploader would copy each part to the heap, and could
   * repeat one forever. An abandoned upload is not billed, and expires after a week.
   */
  @Override
  public void putInParts(String key, Path file, long sizeBytes, BucketRetrier retrier) {
    var metadata = metadata(key, UploadContent.of(file, 0, sizeBytes));
    var session = retrier.call(() -> sendToBucket(() -> startUpload(metadata)));
    for (long stored = 0; stored < sizeBytes; ) {
      long offset = stored;
      stored = retrier.call(() -> sendToSession(() -> putPart(session, file, offset, sizeBytes)));
    }
  }

  /** Returns the URL for the parts, which stays at the configured endpoint. */
  private GenericUrl startUpload(StorageObject metadata) throws IOException {
    var url = new GenericUrl(storage.getRootUrl() + "upload/" + storage.getServicePath() + "b");
    url.getPathParts().addAll(List.of(settings.bucket(), "o"));
    url.set("uploadType", "resumable");
    var body = new JsonHttpContent(storage.getJsonFactory(), metadata);
    var response = storage.getRequestFactory().buildPostRequest(url, body).execute();
    response.ignore();
    var location = response.getHeaders().getLocation();
    if (location == null) {
      throw BucketException.ofSettings("it does not support resumable uploads");
    }
    url.putAll(new GenericUrl(location));
    return url;
  }

  /**
   * Sends a part, and returns how many bytes of the file are stored. The service skips those that
   * it has from an earlier attempt.
   */
  private long putPart(GenericUrl session, Path file, long offset, long sizeBytes)
      throws IOException {
    long end = Math.min(offset + PART_BYTES, sizeBytes);
    var part = adapt(UploadContent.of(file, offset, end - offset));
    var request = storage.getRequestFactory().buildPutRequest(session, part);
    request.getHeaders().setContentRange("bytes " + offset + "-" + (end - 1) + "/" + sizeBytes);
    HttpResponse response = request.setThrowExceptionOnExecuteError(false).execute();
    try {
      if (end == sizeBytes && response.isSuccessStatusCode()) {
        return sizeBytes;
      }
      if (response.getStatusCode() != INCOMPLETE) {
        throw GoogleJsonResponseException.from(storage.getJsonFactory(), response);
      }
      var received = RECEIVED.matcher(String.valueOf(response.getHeaders().getRange()));
      long stored = received.matches() ? Long.parseLong(received.group(1)) + 1 : 0;
      if (stored <= offset || stored >= sizeBytes) {
        throw new IOException("the upload makes no progress after byte " + offset);
      }
      return stored;
    } finally {
      response.ignore();
    }
  }

  private static AbstractInputStreamContent adapt(UploadContent content) {
    return new AbstractInputStreamContent(BINARY) {
      @Override
      public InputStream getInputStream() {
        return content.open();
      }

      @Override
      public long getLength() {
        return content.sizeBytes();
      }

      @Override
      public boolean retrySupported() {
        return true; // or the library cannot tell the length of the request
      }
    };
  }

  @Override
  public void delete(String key) throws IOException {
    var request = storage.objects().delete(settings.bucket(), key);
    var response = sendToObject(request::executeUnparsed);
    if (response.isPresent()) {
      response.get().ignore();
    }
  }

  /** Returns empty if the object is missing. Only the message tells that from a missing bucket. */
  private static <T> Optional<T> sendToObject(BucketRetrier.Attempt<T> request) throws IOException {
    try {
      return Optional.of(send(request));
    } catch (BucketException e) {
      if (e.status() == 404 && !String.valueOf(e.getMessage()).contains(MISSING_BUCKET)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static <T> T sendToSession(BucketRetrier.Attempt<T> request) throws IOException {
    try {
      return send(request);
    } catch (BucketException e) {
      if (e.status() == 404 || e.status() == 410) {
        throw new LostUploadException(e);
      }
      throw e;
    }
  }

  private static <T> T sendToBucket(BucketRetrier.Attempt<T> request) throws IOException {
    try {
      return send(request);
    } catch (BucketException e) {
      throw e.status() == 404 ? BucketException.ofResponse(404, "the bucket does not exist") : e;
    }
  }

  /** The library's own message would show the URL, which is the secret of a resumable upload. */
  private static <T> T send(BucketRetrier.Attempt<T> request) throws IOException {
    try {
      return request.send();
    } catch (HttpResponseException e) {
      var reason =
          e instanceof GoogleJsonResponseException json && json.getDetails() != null
              ? json.getDetails().getMessage()
              : e.getContent();
      throw BucketException.ofResponse(
          e.getStatusCode(), String.valueOf(reason == null ? e.getStatusMessage() : reason));
    }
  }
}
