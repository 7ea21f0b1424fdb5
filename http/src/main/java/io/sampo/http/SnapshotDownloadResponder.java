package io.sampo.http;

import static io.sampo.cluster.socket.Requests.header;

import io.sampo.cluster.api.backup.SnapshotsApi.Download;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.StreamConverters;

/**
 * Builds the responses to snapshot downloads. Clients can request a single byte range of a stored
 * snapshot to resume a download (RFC 9110, section 14). For any other Range header, the whole file
 * is sent.
 */
final class SnapshotDownloadResponder {
  /** Bytes of a file that are read and sent at a time. */
  private static final int CHUNK_BYTES = 128 << 10;

  private static final Pattern ONE_RANGE =
      Pattern.compile("bytes=(?<first>\\d{0,30})-(?<last>\\d{0,30})", Pattern.CASE_INSENSITIVE);

  /** An HTTP byte range, with an exclusive end. It is empty if it cannot be satisfied. */
  private record Range(long start, long end) {}

  private SnapshotDownloadResponder() {}

  static HttpResponse response(HttpRequest request, Download download) {
    long size = download.sizeBytes();
    var response =
        HttpResponse.create()
            .addHeader(
                RawHeader.create(
                    "content-disposition", "attachment; filename=" + quoted(download.name())));
    var stored = download.stored();
    if (stored == null) {
      return with(response, size, download.content());
    }
    var tag = "\"%x-%x\"".formatted(size, stored.written().toEpochMilli());
    var date = DateTime.create(stored.written().toEpochMilli()).toRfc1123DateTimeString();
    response =
        response
            .addHeader(RawHeader.create("accept-ranges", "bytes"))
            .addHeader(RawHeader.create("etag", tag))
            .addHeader(RawHeader.create("last-modified", date));
    boolean unchanged =
        header(request, "if-range").map(seen -> seen.equals(tag) || seen.equals(date)).orElse(true);
    var wanted = header(request, "range").filter(_ -> unchanged).flatMap(text -> range(text, size));
    if (wanted.isEmpty()) {
      return with(response, size, download.content());
    }
    long start = wanted.get().start();
    long length = wanted.get().end() - start;
    if (length <= 0) {
      return response
          .withStatus(StatusCodes.RANGE_NOT_SATISFIABLE)
          .addHeader(RawHeader.create("content-range", "bytes */" + size));
    }
    return with(response, length, () -> stored.ranges().open(start, length))
        .withStatus(StatusCodes.PARTIAL_CONTENT)
        .addHeader(
            RawHeader.create(
                "content-range", "bytes " + start + "-" + (start + length - 1) + "/" + size));
  }

  private static Optional<Range> range(String header, long size) {
    var range = ONE_RANGE.matcher(header);
    if (!range.matches()) {
      return Optional.empty();
    }
    var first = range.group("first");
    var last = range.group("last");
    if (first.isEmpty()) {
      return last.isEmpty()
          ? Optional.empty()
          : Optional.of(new Range(size - atMost(size, last), size));
    }
    return Optional.of(
        new Range(atMost(size, first), last.isEmpty() ? size : atMost(size - 1, last) + 1));
  }

  private static long atMost(long max, String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(max)).longValue();
  }

  /** Sets the response body to a stream that is opened only when the client starts reading. */
  private static HttpResponse with(HttpResponse response, long bytes, Supplier<InputStream> open) {
    return bytes == 0
        ? response
        : response.withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM,
                bytes,
                StreamConverters.fromInputStream(open::get, CHUNK_BYTES)));
  }

  /** Quotes a file name for a header, replacing non-ASCII and unsafe characters with "_". */
  private static String quoted(String name) {
    return '"' + name.replaceAll("[^ -~]|[\"\\\\]", "_") + '"';
  }
}
