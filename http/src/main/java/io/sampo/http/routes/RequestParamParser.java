package io.sampo.http.routes;

import static io.sampo.http.error.RequestErrorException.malformed;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.error.RequestErrorException;
import io.sampo.http.error.RequestErrorException.Part;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.http.json.UnreadMembers;
import io.sampo.http.json.request.SnapshotRecoveryRequestReader;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses and validates path variables and query parameters. */
final class RequestParamParser {
  /**
   * Upper bound of numeric parameters. It exceeds any useful timeout or detail level, and cannot
   * overflow a duration.
   */
  private static final long MAX_NUMBER = 1L << 32;

  private RequestParamParser() {}

  /** Returns the validated collection name from the path, and rejects restrictions in the query. */
  static String collection(RestCall call) {
    rejectRestrictions(call, UnreadMembers.IN_REQUEST);
    return name(call, "collection_name", ValidationErrors::collectionName);
  }

  /** Returns the collection name from the path, validated by the rules for new collections. */
  static String newCollection(RestCall call) {
    return name(call, "collection_name", ValidationErrors::newCollectionName);
  }

  /** Returns the validated vector name from the path. */
  static String vectorName(RestCall call) {
    return name(call, "vector_name", ValidationErrors::vectorName);
  }

  private static String name(RestCall call, String variable, ValidationRule<String> rule) {
    var violations = new ValidationErrors();
    rule.check(violations, variable, call.variable(variable));
    reject(Part.PATH, violations);
    return call.variable(variable);
  }

  static ShardId shard(RestCall call) {
    var text = call.variable("shard_id");
    try {
      return new ShardId(Integer.parseUnsignedInt(text));
    } catch (NumberFormatException _) {
      throw malformed(Part.PATH, "can not parse \"" + text + "\" to a u32");
    }
  }

  static long deletion(RestCall call) {
    var text = call.variable("deletion_id");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException _) {
      throw malformed(Part.PATH, "can not parse \"" + text + "\" to a u64");
    }
  }

  static JsonPath field(RestCall call) {
    var text = call.variable("field_name");
    return JsonPath.parse(text)
        .orElseThrow(() -> malformed(Part.PATH, JsonPath.describeInvalid(text)));
  }

  /** Returns the peer id from the path, or empty if it is not a number. */
  static Optional<PeerId> peer(RestCall call) {
    try {
      return Optional.of(new PeerId(Long.parseUnsignedLong(call.variable("peer_id"))));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Returns the telemetry detail level, 0 by default. */
  static int detailsLevel(RestCall call) {
    return (int) Math.min(number(call, "details_level", 0), Integer.MAX_VALUE);
  }

  /** Returns a non-negative integer query parameter, or the default. */
  static long number(RestCall call, String name, long otherwise) {
    var text = call.query().get(name);
    return text == null ? otherwise : whole(name, text);
  }

  /** Returns the timeout of a collection operation. Zero is a validation error. */
  static @Nullable Duration timeout(RestCall call) {
    var seconds = seconds(call);
    var violations = new ValidationErrors();
    violations.atLeast("timeout", seconds, 1);
    reject(Part.QUERY, violations);
    return seconds == null ? null : Duration.ofSeconds(seconds);
  }

  static WriteOptions writeOptions(RestCall call) {
    boolean await = bool(call, "wait");
    var ordering = word(call, "ordering", WriteOptions.Ordering.WEAK);
    var seconds = seconds(call);
    return call.context()
        .beginWrite(await, ordering, seconds == null ? null : Duration.ofSeconds(seconds));
  }

  /** Returns the options of a point update, which also come from headers. */
  static UpdateOptions updateOptions(RestCall call) {
    rejectRestrictions(call, UnreadMembers.IN_EDIT);
    return UpdateOptions.of(writeOptions(call), call.context());
  }

  /** Returns the read options. As in Qdrant, a timeout of zero is a format error here. */
  static ReadOptions readOptions(RestCall call) {
    var consistency = consistency(call);
    var seconds = seconds(call);
    if (seconds != null && seconds == 0) {
      throw badParameter("timeout", "invalid value: integer `0`, expected a nonzero u64");
    }
    return call.context()
        .beginRead(consistency, seconds == null ? null : Duration.ofSeconds(seconds));
  }

  /** Returns a collector if the client allows partial results. The query overrides the header. */
  static @Nullable MissingShards missingShards(RestCall call) {
    boolean allowed =
        call.query().containsKey("allow_partial")
            ? bool(call, "allow_partial")
            : call.context().headers().allowsPartial();
    return allowed ? new MissingShards() : null;
  }

  /** Returns a boolean query parameter, false by default. */
  static boolean bool(RestCall call, String name) {
    return bool(call, name, false);
  }

  static boolean bool(RestCall call, String name, boolean otherwise) {
    return switch (call.query().getOrDefault(name, Boolean.toString(otherwise))) {
      case "true" -> true;
      case "false" -> false;
      default -> throw badParameter(name, "provided string was not `true` or `false`");
    };
  }

  /** Returns the recovery options of a snapshot upload. */
  static RestoreOptions recovery(RestCall call) {
    var at = FieldValidationContext.root();
    var checksum = call.query().get("checksum");
    if (checksum != null) {
      SnapshotRecoveryRequestReader.checksum(checksum, at.member("checksum"));
    }
    reject(Part.QUERY, at.violations());
    return new RestoreOptions(
        word(call, "priority", RestoreOptions.Priority.SNAPSHOT), checksum, null);
  }

  /** Returns the constant that a query parameter names, or the default. */
  private static <E extends Enum<E>> E word(RestCall call, String name, E otherwise) {
    var text = call.query().get(name);
    try {
      return text == null
          ? otherwise
          : JsonValueConverters.enumValue(new Json.Text(text), otherwise.getDeclaringClass());
    } catch (JsonFormatException e) {
      throw badParameter(name, e.text());
    }
  }

  private static @Nullable Consistency consistency(RestCall call) {
    var text = call.query().getOrDefault("consistency", "");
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

  private static @Nullable Long seconds(RestCall call) {
    var text = call.query().get("timeout");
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
  private static void rejectRestrictions(RestCall call, UnreadMembers unread) {
    try {
      call.query().forEach((name, text) -> unread.check(name, new Json.Text(text), List.of()));
    } catch (JsonFormatException e) {
      throw malformed(Part.QUERY, e.text());
    }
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
