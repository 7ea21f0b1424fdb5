package io.sampo.node.cli;

import io.sampo.node.admin.RestClient;
import io.sampo.node.tls.ClientSslContexts;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how to reach a server. Each wins over its environment variable. */
final class ConnectionOptions {
  private static final String DEFAULT_URL = "http://localhost:6333";
  private static final int MAX_PORT = 65_535;

  /** Far more than an access token needs. */
  private static final int MAX_KEY_BYTES = 64 << 10;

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

  /** Validates the options, reads their files and creates a client. */
  RestClient client(Map<String, String> environment) throws CommandFailure {
    var base = url(environment);
    return new RestClient(base, key(environment), tls(base, environment), requestTimeout);
  }

  /** An empty variable is an error, so that a script's mistake does not select the default. */
  URI url(Map<String, String> environment) throws CommandFailure {
    try {
      var uri = new URI(url != null ? url : environment.getOrDefault("SAMPO_URL", DEFAULT_URL));
      if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() <= MAX_PORT
          && uri.getUserInfo() == null
          && uri.getQuery() == null
          && uri.getFragment() == null) {
        return uri;
      }
      throw invalidUrl();
    } catch (URISyntaxException e) {
      throw invalidUrl();
    }
  }

  /** Does not quote the URL, which may contain a password. */
  private CommandFailure invalidUrl() {
    return CommandFailure.usage(
        (url != null ? "--url" : "SAMPO_URL") + " is not a valid server address",
        "Use http://HOST:PORT or https://HOST:PORT, without credentials or a query.");
  }

  private Optional<String> key(Map<String, String> environment) throws CommandFailure {
    var variables = apiKey == null && apiKeyFile == null ? environment : Map.<String, String>of();
    var text = Optional.ofNullable(apiKey).or(() -> variable(variables, "SAMPO_API_KEY"));
    var file = file(apiKeyFile, variables, "SAMPO_API_KEY_FILE");
    if (text.isPresent() && file.isPresent()) {
      throw CommandFailure.usage("Both an API key and an API key file are given", "Use only one.");
    }
    var key = (file.isPresent() ? Optional.of(readKey(file.get())) : text).map(String::strip);
    if (key.isPresent() && !key.get().matches("[ -~]{1," + MAX_KEY_BYTES + "}")) {
      throw CommandFailure.usage(
          "The API key is empty or malformed", "A key is one line of printable ASCII characters.");
    }
    return key;
  }

  private static String readKey(Path file) throws CommandFailure {
    try (var in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_KEY_BYTES + 1), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "Cannot read the API key: " + describe(e), "Check --api-key-file or SAMPO_API_KEY_FILE.");
    }
  }

  private Optional<SSLContext> tls(URI base, Map<String, String> environment)
      throws CommandFailure {
    var authority = file(caCert, environment, "SAMPO_CA_CERT");
    var certificate = file(clientCert, environment, "SAMPO_CLIENT_CERT");
    var key = file(clientKey, environment, "SAMPO_CLIENT_KEY");
    if (certificate.isPresent() != key.isPresent()) {
      throw CommandFailure.usage(
          "A client certificate and its private key are needed together",
          "Pass both --client-cert and --client-key.");
    }
    if (authority.isEmpty() && certificate.isEmpty()) {
      return Optional.empty();
    }
    if (base.getScheme().equals("http")) {
      throw CommandFailure.usage(
          "Certificates are given, but " + base + " is not encrypted",
          "Use an https:// URL, or remove the certificate options and variables.");
    }
    try {
      var identity =
          certificate.map(chain -> new ClientSslContexts.Identity(chain, key.orElseThrow()));
      return Optional.of(ClientSslContexts.create(authority, identity));
    } catch (IOException | GeneralSecurityException e) {
      throw CommandFailure.usage(
          "Cannot load the TLS files: " + describe(e),
          "--ca-cert, --client-cert and --client-key take unencrypted PEM files.");
    }
  }

  private static Optional<Path> file(
      @Nullable Path option, Map<String, String> environment, String name) {
    return Optional.ofNullable(option).or(() -> variable(environment, name).map(Path::of));
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  private static String describe(Exception failure) {
    return switch (failure) {
      case NoSuchFileException e -> e.getFile() + " does not exist";
      case AccessDeniedException e -> "no permission to read " + e.getFile();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
