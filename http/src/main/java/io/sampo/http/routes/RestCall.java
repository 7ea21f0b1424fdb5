package io.sampo.http.routes;

import static io.sampo.http.error.RequestErrorException.malformed;

import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.error.RequestErrorException;
import io.sampo.http.error.RequestErrorException.Part;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonReader;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.http.json.JsonValueConverters.Converter;
import io.sampo.http.json.JsonValueConverters.StreamParser;
import io.sampo.http.json.JsonValueConverters.Validating;
import io.sampo.http.json.UnreadMembers;
import io.sampo.http.json.request.SnapshotRecoveryRequestReader;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A REST request as an endpoint sees it. Its methods parse and validate the path, query and body.
 * If a body has several errors, format errors take precedence over validation errors, and
 * validation errors over all other errors.
 *
 * @param path decoded values of the path variables
 * @param query decoded query parameters; for a repeated name, the last value
 * @param contentType media type of the body without parameters, or empty
 * @param body empty if the endpoint takes no body or a multipart form
 */
public record RestCall(
    Map<String, String> path,
    Map<String, String> query,
    String contentType,
    byte[] body,
    MultipartUpload upload,
    RequestAudit audit,
    Grant grant,
    InetAddress client,
    RequestContext context) {
  /**
   * Upper bound of numeric parameters. It exceeds any useful timeout or detail level, and cannot
   * overflow a duration.
   */
  private static final long MAX_NUMBER = 1L << 32;

  Rights rights() {
    return context.rights();
  }

  /** Returns the request's reservation, which already covers the body. */
  Reservation memory() {
    return context.memory();
  }

  /** Returns a parser for the body that charges its allocations to this request. */
  JsonReader reader() {
    return JsonReader.of(body, memory());
  }

  String variable(String name) {
    return Objects.requireNonNull(path.get(name), name);
  }

  /** Returns the validated collection name from the path, and rejects restrictions in the query. */
  String collection() {
    rejectRestrictions(UnreadMembers.IN_REQUEST);
    return name("collection_name", ValidationErrors::collectionName);
  }

  /** Returns the collection name from the path, validated by the rules for new collections. */
  String newCollection() {
    return name("collection_name", ValidationErrors::newCollectionName);
  }

  /** Returns the validated vector name from the path. */
  String vectorName() {
    return name("vector_name", ValidationErrors::vectorName);
  }

  private String name(String variable, ValidationRule<String> rule) {
    var violations = new ValidationErrors();
    rule.check(violations, variable, variable(variable));
    reject(Part.PATH, violations);
    return variable(variable);
  }

  ShardId shard() {
    var text = variable("shard_id");
    try {
      return new ShardId(Integer.parseUnsignedInt(text));
    } catch (NumberFormatException _) {
      throw malformed(Part.PATH, "can not parse \"" + text + "\" to a u32");
    }
  }

  long deletion() {
    var text = variable("deletion_id");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException _) {
      throw malformed(Part.PATH, "can not parse \"" + text + "\" to a u64");
    }
  }

  JsonPath field() {
    var text = variable("field_name");
    return JsonPath.parse(text)
        .orElseThrow(() -> malformed(Part.PATH, JsonPath.describeInvalid(text)));
  }

  /** Returns the peer id from the path, or empty if it is not a number. */
  Optional<PeerId> peer() {
    try {
      return Optional.of(new PeerId(Long.parseUnsignedLong(variable("peer_id"))));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Returns the telemetry detail level, 0 by default. */
  int detailsLevel() {
    return (int) Math.min(number("details_level", 0), Integer.MAX_VALUE);
  }

  /** Returns a non-negative integer query parameter, or the default. */
  long number(String name, long otherwise) {
    var text = query.get(name);
    return text == null ? otherwise : whole(name, text);
  }

  /** Returns the timeout of a collection operation. Zero is a validation error. */
  @Nullable Duration timeout() {
    var seconds = seconds();
    var violations = new ValidationErrors();
    violations.atLeast("timeout", seconds, 1);
    reject(Part.QUERY, violations);
    return seconds == null ? null : Duration.ofSeconds(seconds);
  }

  WriteOptions writeOptions() {
    boolean await = bool("wait");
    var ordering = word("ordering", WriteOptions.Ordering.WEAK);
    var seconds = seconds();
    return context.beginWrite(
        await, ordering, seconds == null ? null : Duration.ofSeconds(seconds));
  }

  /** Returns the options of a point update, which also come from headers. */
  UpdateOptions updateOptions() {
    rejectRestrictions(UnreadMembers.IN_EDIT);
    return UpdateOptions.of(writeOptions(), context);
  }

  /** Returns the read options. As in Qdrant, a timeout of zero is a format error here. */
  ReadOptions readOptions() {
    var consistency = consistency();
    var seconds = seconds();
    if (seconds != null && seconds == 0) {
      throw badParameter("timeout", "invalid value: integer `0`, expected a nonzero u64");
    }
    return context.beginRead(consistency, seconds == null ? null : Duration.ofSeconds(seconds));
  }

  /** Returns a collector if the client allows partial results. The query overrides the header. */
  @Nullable MissingShards missingShards() {
    boolean allowed =
        query.containsKey("allow_partial")
            ? bool("allow_partial")
            : context.headers().allowsPartial();
    return allowed ? new MissingShards() : null;
  }

  /** Returns a boolean query parameter, false by default. */
  boolean bool(String name) {
    return bool(name, false);
  }

  boolean bool(String name, boolean otherwise) {
    return switch (query.getOrDefault(name, Boolean.toString(otherwise))) {
      case "true" -> true;
      case "false" -> false;
      default -> throw badParameter(name, "provided string was not `true` or `false`");
    };
  }

  /** Returns the recovery options of a snapshot upload. */
  RestoreOptions recovery() {
    var at = FieldValidationContext.root();
    var checksum = query.get("checksum");
    if (checksum != null) {
      SnapshotRecoveryRequestReader.checksum(checksum, at.member("checksum"));
    }
    reject(Part.QUERY, at.violations());
    return new RestoreOptions(word("priority", RestoreOptions.Priority.SNAPSHOT), checksum, null);
  }

  /** Returns the constant that a query parameter names, or the default. */
  private <E extends Enum<E>> E word(String name, E otherwise) {
    var text = query.get(name);
    try {
      return text == null
          ? otherwise
          : JsonValueConverters.enumValue(new Json.Text(text), otherwise.getDeclaringClass());
    } catch (JsonFormatException e) {
      throw badParameter(name, e.text());
    }
  }

  private @Nullable Consistency consistency() {
    var text = query.getOrDefault("consistency", "");
    if (text.isEmpty()) {
      return null;
    }
    for (var name : Consistency.Name.values()) {
      if (name.name().toLowerCase(Locale.ROOT).equals(text)) {
        return new Consistency.Level(name);
      }
    }
    try {
      long factor = Long.parseLong(text);
      if (factor > 0) {
        return new Consistency.Factor(factor);
      }
    } catch (NumberFormatException _) {
      // reported below, with the same error as zero
    }
    throw badParameter(
        "consistency",
        "failed to deserialize read consistency query parameter value '" + text + "'");
  }

  private @Nullable Long seconds() {
    var text = query.get("timeout");
    return text == null ? null : whole("timeout", text);
  }

  /** Parses an unsigned 64-bit integer, clamped to {@link #MAX_NUMBER}. */
  private static long whole(String name, String text) {
    try {
      long number = Long.parseUnsignedLong(text);
      return Long.compareUnsigned(number, MAX_NUMBER) < 0 ? number : MAX_NUMBER;
    } catch (NumberFormatException e) {
      throw badParameter(
          name,
          text.isEmpty()
              ? "cannot parse integer from empty string"
              : "invalid digit found in string");
    }
  }

  /** No query parameter narrows a request to a collection, so one that looks so is a mistake. */
  private void rejectRestrictions(UnreadMembers unread) {
    try {
      query.forEach((name, text) -> unread.check(name, new Json.Text(text), List.of()));
    } catch (JsonFormatException e) {
      throw malformed(Part.QUERY, e.text());
    }
  }

  /** Parses the body into a tree, and converts that. */
  <T> T body(Converter<T> form) {
    return body((json, _) -> form.read(json));
  }

  <T> T body(Validating<T> form) {
    return streamBody((in, at) -> {
      var json = in.value();
      in.end();
      var request = form.read(json, at);
      UnreadMembers.IN_REQUEST.check(json);
      return request;
    });
  }

  /** Ignores the body of a request that needs none, unless it tries to restrict the request. */
  void ignoreBody() {
    Map<String, Json> members;
    try {
      members = JsonValueConverters.object(Json.parse(reader()));
    } catch (JsonFormatException _) {
      return;
    }
    try {
      members.forEach((name, value) -> UnreadMembers.IN_EDIT.check(name, value, List.of()));
    } catch (JsonFormatException e) {
      throw malformed(Part.BODY, e.text());
    }
  }

  <T> T streamBody(StreamParser<T> form) {
    var at = FieldValidationContext.root();
    T request;
    try {
      var in = reader();
      request = form.read(in, at);
      in.end();
    } catch (JsonFormatException e) {
      throw malformed(Part.BODY, e.text());
    }
    reject(Part.BODY, at.violations());
    RejectedException.throwIfPresent(at.rejection());
    return request;
  }

  /** Throws if there are validation errors. */
  static void reject(Part part, ValidationErrors violations) {
    if (!violations.isEmpty()) {
      throw RequestErrorException.invalid(part, violations);
    }
  }

  /** The parameter's name follows Qdrant's message, which clients may match. */
  private static RequestErrorException badParameter(String name, String reason) {
    return malformed(Part.QUERY, reason + " (parameter `" + name + "`)");
  }
}
