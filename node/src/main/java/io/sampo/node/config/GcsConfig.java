package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.TEXT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.backup.store.GcsBucketSettings;
import io.sampo.cluster.backup.store.GcsCredentials;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the settings of Google Cloud Storage. */
record GcsConfig(MergedConfig from, Map<String, String> environment, Path workingFolder)
    implements BucketConfig {
  static final KeyGroup KEYS = new KeyGroup();

  private static final String SECTION = "storage.snapshots_config.gcs_config.";
  private static final ConfigKey<Optional<String>> BUCKET = KEYS.optional(SECTION + "bucket", TEXT);
  private static final ConfigKey<Optional<String>> PREFIX = KEYS.optional(SECTION + "prefix", TEXT);
  private static final ConfigKey<Optional<String>> ACCOUNT_PATH =
      KEYS.optional(SECTION + "service_account_path", TEXT);
  private static final ConfigKey<Optional<String>> ACCOUNT_KEY =
      KEYS.secret(SECTION + "service_account_key");
  private static final ConfigKey<Optional<String>> APPLICATION_PATH =
      KEYS.optional(SECTION + "application_credentials_path", TEXT);
  private static final ConfigKey<Optional<String>> ENDPOINT_URL =
      KEYS.optional(SECTION + "endpoint_url", TEXT);

  /** In the order of their precedence. */
  private static final List<ConfigKey<Optional<String>>> CREDENTIALS =
      List.of(ACCOUNT_PATH, ACCOUNT_KEY, APPLICATION_PATH);

  private static final URI DEFAULT_ENDPOINT = URI.create("https://storage.googleapis.com");
  private static final String GCLOUD_LOGIN = ".config/gcloud/application_default_credentials.json";

  @Override
  public Map<ConfigKey<Optional<String>>, List<String>> variables() {
    return Map.of(
        BUCKET, List.of("GOOGLE_BUCKET", "GOOGLE_BUCKET_NAME"),
        ACCOUNT_PATH, List.of("GOOGLE_SERVICE_ACCOUNT", "GOOGLE_SERVICE_ACCOUNT_PATH"),
        ACCOUNT_KEY, List.of("GOOGLE_SERVICE_ACCOUNT_KEY"),
        APPLICATION_PATH, List.of("GOOGLE_APPLICATION_CREDENTIALS"),
        ENDPOINT_URL, List.of("GOOGLE_BASE_URL"));
  }

  @Override
  public void check() {
    require(BUCKET);
    checkBaseUrl(ENDPOINT_URL);
    refuseUnsupported("GOOGLE");
    if (from.get(ACCOUNT_PATH).isPresent() && from.get(ACCOUNT_KEY).isPresent()) {
      from.reject(ACCOUNT_PATH + " and " + ACCOUNT_KEY + " exclude each other");
    }
    json().ifPresent(this::checkCredentials);
  }

  private void checkCredentials(GcsCredentials.Json credentials) {
    var json = JsonMappers.treeOrMissing(credentials.content());
    if (!json.path("type").isTextual() && !isForEmulator(json)) {
      from.reject(
          credentials.source() + " must be readable, and hold Google's credentials as JSON");
    } else if (json.hasNonNull("gcs_base_url") && baseUrl(json).isEmpty()) {
      from.reject("gcs_base_url in " + credentials.source() + " must be an http or https URL");
    }
  }

  @Override
  public GcsBucketSettings settings() {
    var given = json();
    var json =
        given
            .map(GcsCredentials.Json::content)
            .map(JsonMappers::treeOrMissing)
            .orElse(MissingNode.getInstance());
    GcsCredentials credentials;
    if (isForEmulator(json)
        || variable("GOOGLE_SKIP_SIGNATURE").filter(Boolean::parseBoolean).isPresent()) {
      credentials = new GcsCredentials.Anonymous();
    } else {
      credentials = given.isPresent() ? given.get() : new GcsCredentials.MetadataServer();
    }
    return new GcsBucketSettings(
        value(BUCKET).orElseThrow(),
        value(PREFIX).orElse(""),
        credentials,
        url(ENDPOINT_URL).or(() -> baseUrl(json)).orElse(DEFAULT_ENDPOINT));
  }

  /** Qdrant's library defines this field and {@code gcs_base_url} for the key of an emulator. */
  private static boolean isForEmulator(JsonNode json) {
    return json.path("disable_oauth").booleanValue();
  }

  private static Optional<URI> baseUrl(JsonNode json) {
    return BucketConfig.toUrl(json.path("gcs_base_url").asText()).filter(BucketConfig::isBaseUrl);
  }

  /** Returns the credentials of the configuration, or else of the variables, or else of gcloud. */
  private Optional<GcsCredentials.Json> json() {
    return CREDENTIALS.stream()
        .filter(key -> from.get(key).isPresent())
        .findFirst()
        .or(() -> CREDENTIALS.stream().filter(key -> value(key).isPresent()).findFirst())
        .map(this::read)
        .or(() ->
            variable("HOME")
                .map(home -> Path.of(home, GCLOUD_LOGIN))
                .filter(Files::exists)
                .map(file -> new GcsCredentials.Json(file.toString(), readOrEmpty(file))));
  }

  /** An error does not show the value, because a key is easily given in place of its path. */
  private GcsCredentials.Json read(ConfigKey<Optional<String>> key) {
    var value = value(key).orElseThrow();
    return key.secret()
        ? new GcsCredentials.Json(source(key), value)
        : new GcsCredentials.Json(
            "the file of " + source(key), readOrEmpty(workingFolder.resolve(value)));
  }

  private static String readOrEmpty(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException _) {
      return "";
    }
  }
}
