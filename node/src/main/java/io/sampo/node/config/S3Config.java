package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.TEXT;

import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.cluster.backup.store.S3Credentials;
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

  private static final String DEFAULT_REGION = "us-east-1";
  private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
  private static final String ROLE = "AWS_ROLE_ARN";
  private static final String STS_ENDPOINT = "AWS_ENDPOINT_URL_STS";
  private static final String METADATA_ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";

  @Override
  public Map<ConfigKey<Optional<String>>, List<String>> variables() {
    return Map.of(
        REGION, List.of("AWS_REGION", "AWS_DEFAULT_REGION"),
        ENDPOINT_URL, List.of("AWS_ENDPOINT", "AWS_ENDPOINT_URL"),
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
    return faults;
  }

  @Override
  public S3BucketSettings settings() {
    return new S3BucketSettings(
        value(BUCKET).orElseThrow(),
        value(PREFIX).orElse(""),
        value(REGION).orElse(DEFAULT_REGION),
        credentials(),
        value(ENDPOINT_URL).flatMap(BucketConfig::toUrl));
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
