package io.sampo.node.config;

import io.sampo.cluster.operations.snapshot.S3BucketSettings;
import io.sampo.cluster.operations.snapshot.SnapshotUrls;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the S3 settings of {@code storage.snapshots_config}. As in Qdrant, the standard {@code
 * AWS_} variables supply missing values.
 */
record S3Config(MergedConfig from, Map<String, String> environment) {
  private static final String SECTION = "storage.snapshots_config.";
  private static final String S3 = SECTION + "s3_config.";
  private static final String DEFAULT_REGION = "us-east-1";
  private static final List<String> NEEDED = List.of("bucket", "access_key", "secret_key");

  /** The environment variables for each key; the first one that is set wins. */
  private static final Map<String, List<String>> VARIABLES =
      Map.of(
          "region", List.of("AWS_REGION", "AWS_DEFAULT_REGION"),
          "endpoint_url", List.of("AWS_ENDPOINT", "AWS_ENDPOINT_URL"),
          "access_key", List.of("AWS_ACCESS_KEY_ID"),
          "secret_key", List.of("AWS_SECRET_ACCESS_KEY"));

  /** Returns the errors in the S3 settings. */
  List<ConfigError> faults() {
    var faults = new ArrayList<ConfigError>();
    if (isWanted()) {
      for (var key : NEEDED) {
        if (value(key).isEmpty()) {
          faults.add(
              new ConfigError(
                  SECTION + "snapshots_storage is \"s3\", but " + S3 + key + " is not given"));
        }
      }
      var url = value("endpoint_url");
      if (url.isPresent() && endpoint().isEmpty()) {
        var source =
            from.optionalText(S3 + "endpoint_url").isPresent()
                ? S3 + "endpoint_url"
                : "AWS_ENDPOINT or AWS_ENDPOINT_URL";
        faults.add(
            new ConfigError(
                "%s is \"%s\", but must be an http or https URL"
                    .formatted(source, SnapshotUrls.redacted(url.get()))));
      }
    }
    return faults;
  }

  /** Returns the bucket, or empty if snapshots are stored locally. */
  Optional<S3BucketSettings> settings() {
    return isWanted()
        ? Optional.of(
            new S3BucketSettings(
                value("bucket").orElseThrow(),
                value("prefix").orElse(""),
                value("region").orElse(DEFAULT_REGION),
                value("access_key").orElseThrow(),
                value("secret_key").orElseThrow(),
                sessionToken(),
                endpoint()))
        : Optional.empty();
  }

  private Optional<URI> endpoint() {
    return value("endpoint_url").flatMap(SnapshotUrls::parse).filter(SnapshotUrls::isHttp);
  }

  /**
   * Returns {@code AWS_SESSION_TOKEN}, unless a different access key than its own is configured.
   */
  private Optional<String> sessionToken() {
    var owner = variable("AWS_ACCESS_KEY_ID");
    return variable("AWS_SESSION_TOKEN")
        .filter(_ -> owner.isEmpty() || owner.equals(value("access_key")));
  }

  private Optional<String> value(String key) {
    return Stream.concat(
            from.optionalText(S3 + key).stream(),
            VARIABLES.getOrDefault(key, List.of()).stream()
                .flatMap(name -> variable(name).stream()))
        .findFirst();
  }

  private Optional<String> variable(String name) {
    return Optional.of(Objects.requireNonNullElse(environment.get(name), "").strip())
        .filter(text -> !text.isEmpty());
  }

  private boolean isWanted() {
    return from.text(SECTION + "snapshots_storage").equals("s3");
  }
}
