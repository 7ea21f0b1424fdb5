package io.sampo.cluster.api.access;

import com.auth0.jwt.interfaces.DecodedJWT;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.KeySuggester;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parsed access claims of a JWT. */
sealed interface JwtAccessClaims {

  /** Valid claims; {@code condition} is the {@code value_exists} claim, if any. */
  record Valid(Rights rights, @Nullable ValueExists condition) implements JwtAccessClaims {}

  /** A {@code value_exists} claim: the token is valid only while a point matches this filter. */
  record ValueExists(String collection, Filter filter) {}

  /** Invalid claims, with the error message for the client. */
  record Invalid(String text) implements JwtAccessClaims {
    static final Invalid SHAPE =
        new Invalid(((AuthResult.Unauthenticated) AuthResult.WRONG_KEY).text());
  }

  /** The claims of RFC 7519, and Sampo's own. */
  Set<String> KNOWN_CLAIMS =
      Set.of("iss", "sub", "aud", "exp", "nbf", "iat", "jti", "access", "value_exists", "subject");

  /** The members of an entry of {@code access}. */
  Set<String> KNOWN_MEMBERS = Set.of("collection", "access", "shard_keys", "payload");

  /**
   * Parses a token's claims. A token without an {@code access} claim has full access, unless it has
   * an unknown claim, which may be a misspelling. Beside {@code access}, an unknown claim is
   * refused only if it resembles a restriction that the token lacks.
   */
  static JwtAccessClaims of(DecodedJWT token) {
    JsonNode claims;
    try {
      var payload = Base64.getUrlDecoder().decode(token.getPayload());
      claims = JsonMappers.PLAIN.readTree(new String(payload, StandardCharsets.UTF_8));
    } catch (JsonProcessingException | IllegalArgumentException _) {
      return Invalid.SHAPE;
    }
    var subject = claims.path("sub");
    var exists = claims.path("value_exists");
    var point = isGiven(exists) ? point(exists) : Optional.<ValueExists>empty();
    if ((isGiven(subject) && !subject.isTextual()) || (isGiven(exists) && point.isEmpty())) {
      return Invalid.SHAPE;
    }
    var access = claims.path("access");
    if (access.isNull()) { // probably an unset variable in the issuer
      return new Invalid("The token's 'access' claim is null: \"m\" permits everything");
    }
    var misspelled = findMisspelled(claims);
    if (misspelled.isPresent()) {
      return misspelled.get();
    }
    if (access.isArray()) {
      return chosen(access, point.orElse(null));
    }
    var unknown = findUnknown(claims, KNOWN_CLAIMS);
    if (!isGiven(access) && unknown.isPresent()) {
      return new Invalid(
          "The token has the unknown claim '%s', so it needs an 'access' claim: \"m\" permits everything"
              .formatted(unknown.get()));
    }
    if (!isGiven(access) || access.asText().equals("m")) {
      return new Valid(Rights.ALL, point.orElse(null));
    }
    return access.asText().equals("r") ? new Valid(Rights.READ, point.orElse(null)) : Invalid.SHAPE;
  }

  private static Optional<Invalid> findMisspelled(JsonNode claims) {
    for (var claim : claims.properties()) {
      var name = claim.getKey();
      var lacking = restrictionLike(name).filter(meant -> !hasRestriction(claims, meant));
      if (lacking.isPresent() && isGiven(claim.getValue())) {
        var place = lacking.get().equals("shard_keys") ? " in an entry of 'access'" : "";
        return Optional.of(
            new Invalid(
                "The token's claim '%s' would have no effect; did you mean '%s'%s?"
                    .formatted(name, lacking.get(), place)));
      }
    }
    return Optional.empty();
  }

  /**
   * The short names get no tolerance for typos, since other claims, like {@code ext}, are close.
   */
  private static Optional<String> restrictionLike(String name) {
    var word = name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    return switch (word) {
      case "exp", "expire", "expires", "expiresat", "expiresin", "expiry", "expiration" ->
          Optional.of("exp");
      case "nbf", "notbefore" -> Optional.of("nbf");
      case "shardkey", "shardkeys" -> Optional.of("shard_keys");
      default -> KeySuggester.nearest(word, List.of("valueexists")).map(_ -> "value_exists");
    };
  }

  private static boolean hasRestriction(JsonNode claims, String name) {
    return isGiven(
        name.equals("shard_keys") ? claims.path("access").findPath(name) : claims.path(name));
  }

  private static Optional<String> findUnknown(JsonNode object, Set<String> known) {
    return object
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !known.contains(name))
        .findFirst();
  }

  private static boolean isGiven(JsonNode claim) {
    return !claim.isMissingNode() && !claim.isNull();
  }

  private static JwtAccessClaims chosen(JsonNode access, @Nullable ValueExists condition) {
    var levels = new HashMap<String, Rights.Level>();
    var keys = new HashMap<String, Set<ShardKey>>();
    for (int i = 0; i < access.size(); i++) {
      var entry = access.get(i);
      var code = entry.path("access").asText();
      var level = level(code);
      if (!entry.path("collection").isTextual() || level.isEmpty()) {
        return Invalid.SHAPE;
      }
      var unknown = findUnknown(entry, KNOWN_MEMBERS);
      if (unknown.isPresent()) { // it may be meant to narrow the entry
        return new Invalid("access[%d].%s: Unknown member".formatted(i, unknown.get()));
      }
      if (isGiven(entry.path("payload"))) {
        return new Invalid(
            "access[%d].payload: The 'payload' constraint is deprecated and should not be used"
                .formatted(i));
      }
      if (levels.put(entry.path("collection").asText(), level.get()) != null) {
        return new Invalid("access[%d].collection: Collection name should be unique".formatted(i));
      }
      // These codes are new on purpose: release 0.2.0 ignores `shard_keys`, but rejects them.
      if (code.equals("kr") || code.equals("krw")) {
        var own = shardKeys(entry.path("shard_keys"));
        if (own.isEmpty()) {
          return new Invalid(
              "access[%d].shard_keys: Expected a non-empty list of strings and unsigned integers"
                  .formatted(i));
        }
        keys.put(entry.path("collection").asText(), own.get());
      } else if (isGiven(entry.path("shard_keys"))) {
        return new Invalid(
            "access[%d].access: An entry with 'shard_keys' must use 'kr' or 'krw'".formatted(i));
      }
    }
    return new Valid(new Rights.PerCollection(levels, keys), condition);
  }

  private static Optional<Set<ShardKey>> shardKeys(JsonNode list) {
    if (!list.isArray() || list.isEmpty()) {
      return Optional.empty();
    }
    var keys = new LinkedHashSet<ShardKey>();
    for (var key : list) {
      if (key.isTextual()) {
        keys.add(new ShardKey.Name(key.asText()));
      } else if (key.isIntegralNumber()
          && key.bigIntegerValue().signum() >= 0
          && key.bigIntegerValue().bitLength() <= Long.SIZE) {
        keys.add(new ShardKey.Num(key.longValue()));
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(Collections.unmodifiableSet(keys));
  }

  private static Optional<Rights.Level> level(String text) {
    return switch (text) {
      case "r", "kr" -> Optional.of(Rights.Level.READ);
      case "prw", "krw" -> Optional.of(Rights.Level.POINTS);
      case "rw" -> Optional.of(Rights.Level.ALL);
      default -> Optional.empty();
    };
  }

  private static Optional<ValueExists> point(JsonNode exists) {
    if (!exists.path("collection").isTextual() || !exists.path("matches").isArray()) {
      return Optional.empty();
    }
    List<Condition> conditions = new ArrayList<>();
    for (var match : exists.path("matches")) {
      var path = JsonPath.parse(match.path("key").asText());
      var value = value(match.path("value"));
      if (path.isEmpty() || value.isEmpty()) {
        return Optional.empty();
      }
      conditions.add(Condition.Field.match(match.path("key").asText(), value.get()));
    }
    return Optional.of(
        new ValueExists(
            exists.path("collection").asText(), Filter.must(conditions.toArray(Condition[]::new))));
  }

  private static Optional<Condition.Match> value(JsonNode value) {
    if (value.isTextual()) {
      return Optional.of(new Condition.Match.Keyword(value.asText()));
    }
    if (value.isBoolean()) {
      return Optional.of(new Condition.Match.Bool(value.asBoolean()));
    }
    return value.isIntegralNumber() && value.canConvertToLong()
        ? Optional.of(new Condition.Match.Int(value.asLong()))
        : Optional.empty();
  }
}
