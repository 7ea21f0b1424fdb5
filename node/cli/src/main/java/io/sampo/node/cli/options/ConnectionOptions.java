package io.sampo.node.cli.options;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.failure.ConnectionOptionNames;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command-line options for connecting to a server. Each option overrides the corresponding
 * environment variable.
 */
public final class ConnectionOptions {
  private static final String DEFAULT_URL = "http://localhost:6333";
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "REST address of any peer (SAMPO_URL).%nDefault: " + DEFAULT_URL)
  private @Nullable String url;

  @Option(
      names = "--api-key",
      paramLabel = "KEY",
      description = "API key or access token (SAMPO_API_KEY).")
  private @Nullable String apiKey;

  @Option(
      names = "--api-key-file",
      paramLabel = "FILE",
      description = "File with the key (SAMPO_API_KEY_FILE).")
  private @Nullable Path apiKeyFile;

  @Option(
      names = "--ca-cert",
      paramLabel = "FILE",
      description = "CAs to trust, as PEM (SAMPO_CA_CERT).")
  private @Nullable Path caCert;

  @Option(
      names = "--client-cert",
      paramLabel = "FILE",
      description = "Client certificate (SAMPO_CLIENT_CERT).")
  private @Nullable Path clientCert;

  @Option(
      names = "--client-key",
      paramLabel = "FILE",
      description = "Its private key (SAMPO_CLIENT_KEY).")
  private @Nullable Path clientKey;

  @Option(
      names = "--request-timeout",
      paramLabel = "TIME",
      description = "Limit for each short request. Default: 30s")
  private Duration requestTimeout = Duration.ofSeconds(30);

  public RestClient client(Map<String, String> environment) {
    return new ClientCredentials(
            ConnectionOptionNames.SERVER, apiKey, apiKeyFile, caCert, clientCert, clientKey)
        .client(url(environment), environment, requestTimeout);
  }

  /**
   * Returns the server's URL. An empty {@code SAMPO_URL} is rejected, so that a script with an
   * unset variable does not accidentally use the default server.
   */
  private URI url(Map<String, String> environment) {
    return url != null
        ? parseUrl(url, "--url")
        : parseUrl(environment.getOrDefault("SAMPO_URL", DEFAULT_URL), "SAMPO_URL");
  }

  /** Parses a server's address; {@code origin} is the option or variable that it comes from. */
  static URI parseUrl(String text, String origin) {
    try {
      var uri = new URI(text);
      if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() <= MAX_PORT
          && uri.getUserInfo() == null
          && uri.getQuery() == null
          && uri.getFragment() == null) {
        return uri;
      }
    } catch (URISyntaxException _) {
      // The error below omits the URL, which may contain a password.
    }
    throw CommandFailure.usage(
        origin + " is not a valid server address",
        "Use http://HOST:PORT or https://HOST:PORT, without credentials or a query.");
  }
}
