package io.sampo.node.config;

import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Recognizes attempts to set a protection under a name that the server does not read. */
final class SecurityKeys {
  /** Leaves out the keys for other servers, which refuse a request without them. */
  private static final Predicate<String> PROTECTS =
      Pattern.compile(
              "^(?!inference|remotes).*(api.?key|password|jwt|rbac|auth|keyless|cors|tls|ssl|https"
                  + "|cert|encrypt|sse_|sse$|kms|audit|url_recovery|erase)")
          .asPredicate();

  /**
   * Names that an operator may guess for the API key. In other sections, they mean other things.
   */
  private static final Predicate<String> CREDENTIAL =
      Pattern.compile(
              "(?i)((service|cluster)\\..*)?(key|token|secret|credential|passwd|passphrase)s?"
                  + "(.?(file|path))?")
          .asMatchPredicate();

  private SecurityKeys() {}

  /**
   * Returns true if an unknown key sounds like a protection or resembles the key of one, and no
   * known key repeats it, as one does for a YAML anchor.
   */
  static boolean isLost(ConfigEntry unknown, ConfigLayer layer) {
    var path = unknown.path();
    var name = "." + path.substring(path.lastIndexOf('.') + 1);
    return !(unknown.value() instanceof ConfigEntry.RawValue.Null)
        && (PROTECTS.or(CREDENTIAL).test(path)
            || ConfigKeyRegistry.nearest(path).filter(PROTECTS).isPresent())
        && layer.entries().stream()
            .filter(other -> other.path().endsWith(name) || other.path().endsWith(".api_key"))
            .filter(other -> other.value().equals(unknown.value()))
            .noneMatch(other -> ConfigKeyRegistry.find(other.path()).isPresent());
  }

  /** Rejects each variable like {@code QDRANT_SERVICE_API_KEY} whose key is unset. */
  static void check(MergedConfig from, Map<String, String> environment) {
    for (var key : ConfigKeyRegistry.all()) {
      if (PROTECTS.test(key.path()) && from.isDefault(key)) {
        var misnamed = Pattern.compile("(?i)(QDRANT|SAMPO)_" + key.path().replace(".", "_+"));
        environment.forEach((name, value) -> {
          if (misnamed.matcher(name).matches() && !value.isBlank()) {
            from.reject(
                "environment %s: %s is not read from this name; put two underscores after the prefix and each section"
                    .formatted(name, key));
          }
        });
      }
    }
  }
}
