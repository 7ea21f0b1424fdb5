package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs access tokens with the servers' key. */
final class Tokens {
  static final String HEADER = "api-key";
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

  static String claimsOf(String token) {
    var claims = token.substring(token.indexOf('.') + 1, token.lastIndexOf('.'));
    return new String(Base64.getUrlDecoder().decode(claims), StandardCharsets.UTF_8);
  }

  private static String sign(JsonNode access) {
    var claims = Json.object("access", List.of(access));
    var text = encode(bytes(Json.object("alg", "HS256"))) + "." + encode(bytes(claims));
    try {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(bytes(KEY), "HmacSHA256"));
      return text + "." + encode(mac.doFinal(bytes(text)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] bytes(Object text) {
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
