package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;

import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.cluster.backup.store.S3Credentials;
import io.sampo.cluster.backup.store.S3Encryption;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the settings of Amazon S3. */
record S3Config(MergedConfig from, Map<String, String> environment) implements BucketConfig {
  static final KeyGroup KEYS = new KeyGroup();

  private static final String SECTION = "storage.snapshots_config.s3_config.";
  private static final ConfigKey<Optional<String>> BUCKET = KEYS.optional(SECTION + "bucket", TEXT);
  private static final ConfigKey<Optional<String>> PREFIX = KEYS.optional(SECTION + "prefix", TEXT);
  private static final ConfigKey<Optional<String>> REGION = KEYS.optional(SECTION + "region", TEXT);
  private static final ConfigKey<Optional<String>> ACCESS_KEY = KEYS.secret(SECTION + "access_key");
  private static final ConfigKey<Optional<String>> SECRET_KEY = KEYS.secret(SECTION + "secret_key");
  private static final ConfigKey<Optional<String>> ENDPOINT_URL =
      KEYS.optional(SECTION + "endpoint_url", TEXT);
  private static final ConfigKey<Optional<Boolean>> HAS_BUCKET =
      KEYS.optional(SECTION + "endpoint_has_bucket", FLAG);

  private static final String DEFAULT_REGION = "us-east-1";
  private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
  private static final String ROLE = "AWS_ROLE_ARN";
  private static final String STS_ENDPOINT = "AWS_ENDPOINT_URL_STS";
  private static final String METADATA_ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
  private static final String VIRTUAL_HOST = "AWS_VIRTUAL_HOSTED_STYLE_REQUEST";
  private static final String ENCRYPTION = "AWS_SERVER_SIDE_ENCRYPTION";
  private static final String KMS_KEY = "AWS_SSE_KMS_KEY_ID";
  private static final String BUCKET_KEY = "AWS_SSE_BUCKET_KEY_ENABLED";
  private static final String CUSTOMER_KEY = "AWS_SSE_CUSTOMER_KEY_BASE64";

  /** The values of {@link #ENCRYPTION}, and the variables that each one uses. */
  private static final Map<String, List<String>> ALGORITHMS =
      Map.of(
          "AES256", List.of(),
          "aws:kms", List.of(KMS_KEY, BUCKET_KEY),
          "aws:kms:dsse", List.of(KMS_KEY, BUCKET_KEY),
          "sse-c", List.of(CUSTOMER_KEY));

  @Override
  public Map<ConfigKey<Optional<String>>, List<String>> variables() {
    return Map.of(
        REGION, List.of("AWS_REGION", "AWS_DEFAULT_REGION"),
        ENDPOINT_URL, List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT", "AWS_ENDPOINT_URL"),
        ACCESS_KEY, List.of("AWS_ACCESS_KEY_ID"),
        SECRET_KEY, List.of("AWS_SECRET_ACCESS_KEY"));
  }

  @Override
  public void check() {
    require(BUCKET);
    if (usesKeys()) {
      require(ACCESS_KEY);
      require(SECRET_KEY);
    } else {
      checkRole();
    }
    checkUrl(ENDPOINT_URL);
    refuseUnsupported("AWS");
    refuse(
        name -> List.of(BUCKET_KEY, VIRTUAL_HOST).contains(name) && flag(name).isEmpty(),
        "must be true or false");
    checkEncryption();
  }

  private void checkEncryption() {
    var algorithm = variable(ENCRYPTION).orElse("");
    if (!algorithm.isEmpty() && !ALGORITHMS.containsKey(algorithm)) {
      from.reject(ENCRYPTION + " must be AES256, aws:kms, aws:kms:dsse or sse-c");
    } else if (algorithm.equals("sse-c")
        && !variable(CUSTOMER_KEY).orElse("").matches("[A-Za-z0-9+/]{43}=")) {
      from.reject(ENCRYPTION + "=sse-c needs 32 bytes in Base64 as " + CUSTOMER_KEY);
    }
    var used = ALGORITHMS.getOrDefault(algorithm, List.of());
    refuse(
        name ->
            name.matches("AWS_(SSE|SERVER_SIDE).*")
                && !name.equals(ENCRYPTION)
                && !used.contains(name),
        "has no effect with %s=%s".formatted(ENCRYPTION, algorithm));
  }

  private S3Encryption encryption() {
    var algorithm = variable(ENCRYPTION).orElse("");
    return switch (algorithm) {
      case "" -> S3Encryption.DEFAULT;
      case "AES256" -> S3Encryption.managed(algorithm, Optional.empty(), Optional.empty());
      case "sse-c" -> S3Encryption.customer(variable(CUSTOMER_KEY).orElseThrow());
      default -> S3Encryption.managed(algorithm, variable(KMS_KEY), flag(BUCKET_KEY));
    };
  }

  @Override
  public S3BucketSettings settings() {
    return new S3BucketSettings(
        value(BUCKET).orElseThrow(),
        value(PREFIX).orElse(""),
        value(REGION).orElse(DEFAULT_REGION),
        credentials(),
        url(ENDPOINT_URL),
        from.get(HAS_BUCKET).or(() -> flag(VIRTUAL_HOST)).orElse(false),
        encryption());
  }

  private boolean usesKeys() {
    return value(ACCESS_KEY).isPresent() || value(SECRET_KEY).isPresent();
  }

  private S3Credentials credentials() {
    if (usesKeys()) {
      return new S3Credentials.Keys(
          value(ACCESS_KEY).orElseThrow(), value(SECRET_KEY).orElseThrow(), sessionToken());
    }
    if (variable(TOKEN_FILE).isPresent()) {
      return new S3Credentials.WebIdentity(
          variable(ROLE).orElseThrow(),
          Path.of(variable(TOKEN_FILE).orElseThrow()),
          variable("AWS_ROLE_SESSION_NAME").orElse("sampo"),
          urlIn(STS_ENDPOINT));
    }
    return variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").isPresent()
            || variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").isPresent()
        ? new S3Credentials.ContainerRole()
        : new S3Credentials.InstanceRole(urlIn(METADATA_ENDPOINT));
  }

  private void checkRole() {
    if (variable(TOKEN_FILE).isPresent() && variable(ROLE).isEmpty()) {
      from.reject(TOKEN_FILE + " is set, but " + ROLE + " is not");
    } else if (credentials() instanceof S3Credentials.InstanceRole
        && variable("AWS_EC2_METADATA_DISABLED").filter(Boolean::parseBoolean).isPresent()) {
      from.reject(
          ACCESS_KEY + " is not given, and AWS_EC2_METADATA_DISABLED rules out an instance role");
    } else {
      Stream.of(STS_ENDPOINT, METADATA_ENDPOINT)
          .filter(name -> variable(name).isPresent() && urlIn(name).isEmpty())
          .forEach(name -> from.reject(name + " must be an http or https URL"));
    }
  }

  private Optional<URI> urlIn(String variable) {
    return variable(variable).flatMap(BucketConfig::toUrl);
  }

  /**
   * Returns AWS_SESSION_TOKEN. The token belongs to AWS_ACCESS_KEY_ID, so it is ignored if the
   * configuration selects a different access key.
   */
  private Optional<String> sessionToken() {
    var owner = variable("AWS_ACCESS_KEY_ID");
    return variable("AWS_SESSION_TOKEN")
        .filter(_ -> owner.isEmpty() || owner.equals(value(ACCESS_KEY)));
  }
}
