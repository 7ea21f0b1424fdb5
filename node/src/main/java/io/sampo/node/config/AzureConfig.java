package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.TEXT;

import io.sampo.cluster.backup.store.AzureBucketSettings;
import io.sampo.cluster.backup.store.AzureCredentials;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the settings of Azure Blob Storage. */
record AzureConfig(MergedConfig from, Map<String, String> environment, Path workingFolder)
    implements BucketConfig {
  static final KeyGroup KEYS = new KeyGroup();

  private static final String SECTION = "storage.snapshots_config.azure_config.";
  private static final ConfigKey<Optional<String>> ACCOUNT =
      KEYS.optional(SECTION + "account", TEXT);
  private static final ConfigKey<Optional<String>> CONTAINER =
      KEYS.optional(SECTION + "container", TEXT);
  private static final ConfigKey<Optional<String>> PREFIX = KEYS.optional(SECTION + "prefix", TEXT);
  private static final ConfigKey<Optional<String>> ACCESS_KEY = KEYS.secret(SECTION + "access_key");
  private static final ConfigKey<Optional<String>> SAS_TOKEN = KEYS.secret(SECTION + "sas_token");
  private static final ConfigKey<Optional<String>> CLIENT_ID =
      KEYS.optional(SECTION + "client_id", TEXT);
  private static final ConfigKey<Optional<String>> CLIENT_SECRET =
      KEYS.secret(SECTION + "client_secret");
  private static final ConfigKey<Optional<String>> TENANT_ID =
      KEYS.optional(SECTION + "tenant_id", TEXT);
  private static final ConfigKey<Optional<String>> ENDPOINT_URL =
      KEYS.optional(SECTION + "endpoint_url", TEXT);

  private static final String TOKEN_FILE = "AZURE_FEDERATED_TOKEN_FILE";
  private static final String AUTHORITY = "AZURE_AUTHORITY_HOST";
  private static final String DEFAULT_AUTHORITY = "https://login.microsoftonline.com";
  private static final String BASE64 = "([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?";

  /** The kinds of credentials, in the order of their precedence. */
  private enum Method {
    KEY,
    WORKLOAD,
    SECRET,
    SAS,
    MANAGED
  }

  @Override
  public Map<ConfigKey<Optional<String>>, List<String>> variables() {
    return Map.of(
        ACCOUNT, List.of("AZURE_STORAGE_ACCOUNT_NAME"),
        CONTAINER, List.of("AZURE_CONTAINER_NAME"),
        ACCESS_KEY,
            List.of(
                "AZURE_STORAGE_ACCOUNT_KEY",
                "AZURE_STORAGE_ACCESS_KEY",
                "AZURE_STORAGE_MASTER_KEY"),
        SAS_TOKEN, List.of("AZURE_STORAGE_SAS_TOKEN", "AZURE_STORAGE_SAS_KEY"),
        CLIENT_ID, List.of("AZURE_STORAGE_CLIENT_ID", "AZURE_CLIENT_ID"),
        CLIENT_SECRET, List.of("AZURE_STORAGE_CLIENT_SECRET", "AZURE_CLIENT_SECRET"),
        TENANT_ID, List.of("AZURE_STORAGE_TENANT_ID", "AZURE_TENANT_ID"),
        ENDPOINT_URL, List.of("AZURE_STORAGE_ENDPOINT", "AZURE_ENDPOINT"));
  }

  /** A secret in the configuration wins over all variables, which a platform may have injected. */
  private Method method() {
    boolean isConfigured =
        Stream.of(ACCESS_KEY, CLIENT_SECRET, SAS_TOKEN).anyMatch(key -> from.get(key).isPresent());
    if (has(ACCESS_KEY, isConfigured)) {
      return Method.KEY;
    } else if (!isConfigured && variable(TOKEN_FILE).isPresent()) {
      return Method.WORKLOAD;
    } else if (has(CLIENT_SECRET, isConfigured)) {
      return Method.SECRET;
    }
    return has(SAS_TOKEN, isConfigured) ? Method.SAS : Method.MANAGED;
  }

  private boolean has(ConfigKey<Optional<String>> key, boolean ignoresVariables) {
    return (ignoresVariables ? from.get(key) : value(key)).isPresent();
  }

  @Override
  public void check() {
    require(ACCOUNT);
    require(CONTAINER);
    checkBaseUrl(ENDPOINT_URL);
    refuseUnsupported("AZURE");
    match(ACCOUNT, "[A-Za-z0-9]+", "must have only letters and digits");
    match(CONTAINER, "[$a-z0-9-]+", "must have only a-z, 0-9 and hyphens");
    switch (method()) {
      case KEY -> match(ACCESS_KEY, BASE64, "must be a key of the account, in Base64");
      case SAS -> {
        if (sasQuery().isEmpty()) {
          from.reject(source(SAS_TOKEN) + " must be a query with sig=");
        }
      }
      case WORKLOAD, SECRET -> checkApplication();
      case MANAGED -> requireHttps();
    }
  }

  private void match(ConfigKey<Optional<String>> key, String pattern, String rule) {
    if (value(key).filter(text -> !text.matches(pattern)).isPresent()) {
      from.reject(source(key) + " " + rule);
    }
  }

  private void checkApplication() {
    require(CLIENT_ID);
    require(TENANT_ID);
    match(TENANT_ID, "[A-Za-z0-9.-]+", "must be the id or domain of a tenant");
    if (authority().isEmpty()) {
      from.reject(AUTHORITY + " must be an https URL");
    }
    requireHttps();
  }

  private void requireHttps() {
    if (url(ENDPOINT_URL).filter(url -> !isHttps(url)).isPresent()) {
      from.reject(
          "%s must be an https URL, unless %s or %s is given"
              .formatted(source(ENDPOINT_URL), ACCESS_KEY, SAS_TOKEN));
    }
  }

  @Override
  public AzureBucketSettings settings() {
    var account = value(ACCOUNT).orElseThrow();
    return new AzureBucketSettings(
        account,
        value(CONTAINER).orElseThrow(),
        value(PREFIX).orElse(""),
        credentials(),
        url(ENDPOINT_URL)
            .orElseGet(() -> URI.create("https://" + account + ".blob.core.windows.net")));
  }

  private AzureCredentials credentials() {
    return switch (method()) {
      case KEY -> new AzureCredentials.AccessKey(value(ACCESS_KEY).orElseThrow());
      case WORKLOAD ->
          new AzureCredentials.WorkloadIdentity(
              application(), workingFolder.resolve(variable(TOKEN_FILE).orElseThrow()));
      case SECRET ->
          new AzureCredentials.ClientSecret(application(), value(CLIENT_SECRET).orElseThrow());
      case SAS -> new AzureCredentials.SasToken(sasQuery().orElseThrow());
      case MANAGED -> new AzureCredentials.ManagedIdentity(value(CLIENT_ID));
    };
  }

  private AzureCredentials.Application application() {
    return new AzureCredentials.Application(
        value(CLIENT_ID).orElseThrow(), value(TENANT_ID).orElseThrow(), authority().orElseThrow());
  }

  private Optional<URI> authority() {
    return BucketConfig.toUrl(variable(AUTHORITY).orElse(DEFAULT_AUTHORITY))
        .filter(url -> isHttps(url) && url.getHost() != null);
  }

  /** Accepts a token with or without its question mark, and with its signature encoded or not. */
  private Optional<String> sasQuery() {
    return value(SAS_TOKEN)
        .map(token -> token.replaceFirst("^\\?", "").replace("+", "%2B"))
        .filter(query -> query.matches("(\\w+=[^&]*&)*sig=.+"))
        .flatMap(query -> BucketConfig.toUrl("https://host/?" + query))
        .map(URI::getRawQuery);
  }

  private static boolean isHttps(URI url) {
    return url.getScheme().equalsIgnoreCase("https");
  }
}
