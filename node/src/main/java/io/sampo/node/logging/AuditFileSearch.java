package io.sampo.node.logging;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditMethods;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.apache.commons.io.input.ReversedLinesFileReader;

/**
 * Searches the files of {@link JsonAuditLog} from newest to oldest entry, and converts each line to
 * an entry with Qdrant's field names.
 */
final class AuditFileSearch {
  private static final Pattern FILE_NAME =
      Pattern.compile("audit\\.\\d{4}-\\d\\d-\\d\\d(-\\d\\d)?\\.log");

  /**
   * The status codes that mean access was denied: HTTP 401 and 403, and gRPC PERMISSION_DENIED and
   * UNAUTHENTICATED.
   */
  private static final Set<Integer> DENIED = Set.of(401, 403, 7, 16);

  /**
   * The margin allowed when audit files are selected by modification time. That time may be
   * imprecise or come from a file server's clock.
   */
  private static final Duration FILE_TIME_SLACK = Duration.ofHours(1);

  /**
   * The bytes read at a time. The reader scans an unfinished line again with each block, so small
   * blocks would be slow on the zeros that a crash can leave.
   */
  private static final int BLOCK_BYTES = 256 << 10;

  private AuditFileSearch() {}

  static boolean isAuditFile(Path file) {
    return FILE_NAME.matcher(file.getFileName().toString()).matches();
  }

  /** Returns the most recently written entries that match the query, newest first. */
  static List<AuditEntry> search(Path folder, AuditQuery query, Deadline deadline) {
    try (var files = Files.list(folder)) {
      var newestFirst =
          files.filter(AuditFileSearch::isAuditFile).sorted(Comparator.reverseOrder());
      return query.take(
          newestFirst
              .flatMap(file -> lines(file, query.from()))
              .flatMap(line -> {
                deadline.check();
                return parse(line).filter(query::matches).stream();
              }));
    } catch (IOException | UncheckedIOException e) {
      throw RejectedException.internal("cannot read the audit log: " + e);
    }
  }

  private static Stream<String> lines(Path file, Instant from) {
    try {
      var modified = Files.getLastModifiedTime(file).toInstant();
      if (modified.plus(FILE_TIME_SLACK).isBefore(from)) {
        return Stream.empty();
      }
      var reader =
          ReversedLinesFileReader.builder()
              .setPath(file)
              .setCharset(StandardCharsets.UTF_8)
              .setBufferSize(BLOCK_BYTES)
              .get();
      return Stream.generate(() -> Uncheck.get(reader::readLine))
          .takeWhile(Objects::nonNull)
          .onClose(() -> Uncheck.run(reader::close));
    } catch (IOException e) {
      if (Files.notExists(file)) {
        return Stream.empty(); // log rotation deleted the file concurrently
      }
      throw new UncheckedIOException(e);
    }
  }

  /** Parses an audit log line. Returns empty if it is incomplete, as after a crash. */
  private static Optional<AuditEntry> parse(String line) {
    try {
      var json = JsonMappers.PLAIN.readTree(line);
      return Optional.of(
          new AuditEntry(Instant.parse(json.path("timestamp").asText()), fields(json)));
    } catch (JsonProcessingException | DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static Map<String, String> fields(JsonNode line) {
    var fields = new HashMap<String, String>();
    AuditEntry.FIELDS.forEach(name -> fields.put(name, line.path(name).asText()));
    if (!line.has("result")) {
      deriveQdrantFields(line, fields);
    }
    fields.values().removeIf(String::isEmpty);
    return Map.copyOf(fields);
  }

  /** Completes a line of release 0.2.0 or earlier, which has only Sampo's own fields. */
  private static void deriveQdrantFields(JsonNode line, Map<String, String> fields) {
    var operation = line.path("operation").asText();
    fields.put("method", AuditMethods.of(operation));
    fields.put("api", operation);
    fields.put("auth_type", authType(line.path("shown").asText()));
    fields.put("remote", line.path("client").asText());
    fields.put("result", DENIED.contains(line.path("status").asInt()) ? "denied" : "ok");
  }

  private static String authType(String credentials) {
    return switch (credentials) {
      case "api_key" -> "ApiKey";
      case "token" -> "Jwt";
      default -> "None";
    };
  }
}
