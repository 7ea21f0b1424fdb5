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
import java.util.ArrayList;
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
  public List<ConfigError> faults() {
    var faults =
        new ArrayList<>(
            missing(usesKeys() ? List.of(BUCKET, ACCESS_KEY, SECRET_KEY) : List.of(BUCKET)));
    if (!usesKeys()) {
      faults.addAll(roleFaults());
    }
    faults.addAll(urlFaults(ENDPOINT_URL));
    faults.addAll(unsupported("AWS"));
    encryptionFault().map(ConfigError::new).ifPresent(faults::add);
    faults.addAll(
        refused(
            name -> List.of(BUCKET_KEY, VIRTUAL_HOST).contains(name) && flag(name).isEmpty(),
            "must be true or false"));
    var used = ALGORITHMS.getOrDefault(variable(ENCRYPTION).orElse(""), List.of());
    faults.addAll(
        refused(
            name ->
                name.matches("AWS_(SSE|SERVER_SIDE).*")
                    && !name.equals(ENCRYPTION)
                    && !used.contains(name),
            "has no effect with %s=%s".formatted(ENCRYPTION, variable(ENCRYPTION).orElse(""))));
    return faults;
  }

  private Optional<String> encryptionFault() {
    var algorithm = variable(ENCRYPTION);
    if (algorithm.isPresent() && !ALGORITHMS.containsKey(algorithm.get())) {
      return Optional.of(ENCRYPTION + " must be AES256, aws:kms, aws:kms:dsse or sse-c");
    }
    if (algorithm.equals(Optional.of("sse-c"))
        && !variable(CUSTOMER_KEY).orElse("").matches("[A-Za-z0-9+/]{43}=")) {
      return Optional.of(ENCRYPTION + "=sse-c needs 32 bytes in Base64 as " + CUSTOMER_KEY);
    }
    return Optional.empty();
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
        value(ENDPOINT_URL).flatMap(BucketConfig::toUrl),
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
          url(STS_ENDPOINT));
    }
    return variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").isPresent()
            || variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").isPresent()
        ? new S3Credentials.ContainerRole()
        : new S3Credentials.InstanceRole(url(METADATA_ENDPOINT));
  }

  private List<ConfigError> roleFaults() {
    if (variable(TOKEN_FILE).isPresent() && variable(ROLE).isEmpty()) {
      return List.of(new ConfigError(TOKEN_FILE + " is set, but " + ROLE + " is not"));
    }
    if (credentials() instanceof S3Credentials.InstanceRole
        && variable("AWS_EC2_METADATA_DISABLED").filter(Boolean::parseBoolean).isPresent()) {
      return List.of(
          new ConfigError(
              ACCESS_KEY
                  + " is not given, and AWS_EC2_METADATA_DISABLED rules out an instance role"));
    }
    return Stream.of(STS_ENDPOINT, METADATA_ENDPOINT)
        .filter(name -> variable(name).isPresent() && url(name).isEmpty())
        .map(name -> new ConfigError(name + " must be an http or https URL"))
        .toList();
  }

  private Optional<URI> url(String variable) {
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
