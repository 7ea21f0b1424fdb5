package io.sampo.node.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.JWTDecodeException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.runtime.JsonMappers;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The content of a JSON Web Token that the server accepts in place of an API key.
 *
 * @param access the {@code access} claim: a code for all collections, or a list of entries
 * @param expiry {@code null} if the token never expires
 * @param subject a name for the audit log
 */
public record AccessToken(JsonNode access, @Nullable Instant expiry, @Nullable String subject) {
  private static final String HEADER = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";

  /** Returns true if a credential has the form of a token, whoever has signed it. */
  public static boolean isToken(String credential) {
    try {
      JWT.decode(credential);
      return true;
    } catch (JWTDecodeException _) {
      return false;
    }
  }

  /** Returns true if a credential is a token that names exactly one shard key of the collection. */
  public static boolean hasSingleShardKey(String credential, String collection) {
    if (!isToken(credential)) {
      return false;
    }
    var payload = Base64.getUrlDecoder().decode(JWT.decode(credential).getPayload());
    return JsonMappers.treeOrMissing(payload)
        .path("access")
        .valueStream()
        .filter(entry -> entry.path("collection").asText().equals(collection))
        .anyMatch(entry -> entry.path("shard_keys").size() == 1);
  }

  public ObjectNode claims() {
    var claims = JsonNodeFactory.instance.objectNode();
    claims.set("access", access);
    if (expiry != null) {
      claims.put("exp", expiry.getEpochSecond());
    }
    if (subject != null) {
      claims.put("sub", subject);
    }
    return claims;
  }

  /** Returns the token, signed with a full-access key. */
  public String sign(String key) {
    // The library's builder is not used, because it rejects shard keys above Long.MAX_VALUE.
    var content =
        encode(HEADER.getBytes(UTF_8)) + "." + encode(claims().toString().getBytes(UTF_8));
    return content + "." + encode(Algorithm.HMAC256(key).sign(content.getBytes(UTF_8)));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
