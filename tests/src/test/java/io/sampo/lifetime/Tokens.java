package io.sampo.lifetime;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.Collection;
import java.util.List;

/** Signs access tokens with the servers' key. */
final class Tokens {
  static final String KEY = "the-key-of-the-lifetime-test-servers";

  private Tokens() {}

  /** Returns a token for one collection or alias. */
  static String of(String collection, String access) {
    return sign(Json.object("collection", collection, "access", access));
  }

  /** Returns a token that reads and writes only these shard keys. */
  static String ofKeys(String collection, Collection<String> keys) {
    var bound = keys.stream().map(Keys::json).toList();
    return sign(Json.object("collection", collection, "access", "krw", "shard_keys", bound));
  }

  private static String sign(JsonNode access) {
    return JWT.create()
        .withPayload(Json.object("access", List.of(access)).toString())
        .sign(Algorithm.HMAC256(KEY));
  }
}
