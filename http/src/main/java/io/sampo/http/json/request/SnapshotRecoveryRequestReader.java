package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.RestoreOptions.Priority;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.InetAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads requests to recover from a whole or partial snapshot. */
public final class SnapshotRecoveryRequestReader {
  private static final int SHA256_DIGITS = 64;
  private static final Pattern DIGITS = Pattern.compile("[0-9a-fA-F]*");

  private SnapshotRecoveryRequestReader() {}

  /** The location of a snapshot and the options for recovering from it. */
  public record Request(SnapshotSource source, RestoreOptions recovery) {}

  /** Reads the body of {@code PUT …/snapshots/recover}; validation errors go to {@code at}. */
  public static Request recover(Json json, FieldValidationContext at, InetAddress client) {
    return read(json, at, url -> new SnapshotSource.Location(location(url), client));
  }

  /** Reads the request for a shard, whose location may also name one of its stored snapshots. */
  public static Request recoverShard(Json json, FieldValidationContext at, InetAddress client) {
    return read(json, at, location -> readUrlOrName(location, client));
  }

  private static SnapshotSource readUrlOrName(Json json, InetAddress client) {
    var text = JsonValueConverters.text(json);
    // No snapshot's name has a slash. Such text may be a mistyped URL with a password.
    var name = text.contains("/") ? LenientUrlParser.redacted(text) : text;
    return LenientUrlParser.parse(text)
        .<SnapshotSource>map(url -> new SnapshotSource.Location(url, client))
        .orElseGet(() -> new SnapshotSource.Stored(name));
  }

  private static Request read(
      Json json,
      FieldValidationContext at,
      JsonValueConverters.Converter<SnapshotSource> readSource) {
    var fields = JsonObjectAccessor.of(json, "SnapshotRecover");
    var source = fields.required("location", readSource);
    var priority = fields.optional("priority", Priority.class);
    var checksum = fields.optional("checksum", JsonValueConverters::text);
    var apiKey = fields.optional("api_key", JsonValueConverters::text);
    if (checksum != null) {
      checksum(checksum, at.member("checksum"));
    }
    return new Request(
        source,
        new RestoreOptions(priority == null ? Priority.SNAPSHOT : priority, checksum, apiKey));
  }

  private static URI location(Json json) {
    var text = JsonValueConverters.text(json);
    var fault = text.contains("://") ? "invalid URL" : "relative URL without a base";
    return LenientUrlParser.parse(text)
        .orElseThrow(
            () -> new JsonFormatException(fault + ": \"" + LenientUrlParser.redacted(text) + "\""));
  }

  /** Records a validation error unless the text is a hexadecimal SHA-256 digest. */
  public static void checksum(String text, FieldValidationContext at) {
    if (text.length() != SHA256_DIGITS) {
      at.report(
          "Validation error: invalid_sha256_hash [{\"expected_length\": Number(%d), \"length\": Number(%d), \"value\": String(\"%s\")}]"
              .formatted(SHA256_DIGITS, text.length(), text));
    } else if (!DIGITS.matcher(text).matches()) {
      at.report("invalid characters, expected 0-9, a-f, A-F");
    }
  }

  /** The URL and API key of the server to recover from. */
  public record Source(URI server, @Nullable String apiKey) {}

  /** Reads the manifest of the shard files that the calling server already has. */
  public static ShardManifest manifest(Json json) {
    var fields = JsonObjectAccessor.of(json, "SnapshotManifest");
    return new ShardManifest(
        new HashSet<>(fields.required("files", listOf(JsonValueConverters::text))),
        fields.optional("indexes", JsonValueConverters::text),
        fields.optional("data", JsonValueConverters::text));
  }

  /** Reads the URL and API key of the server from which to fetch a partial snapshot. */
  public static Source source(Json json) {
    var fields = JsonObjectAccessor.of(json, "PartialSnapshotRecoverFrom");
    return new Source(
        fields.required("peer_url", SnapshotRecoveryRequestReader::location),
        fields.optional("api_key", JsonValueConverters::text));
  }
}
