package io.sampo.node.cli.options;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.failure.ConnectionOptionNames;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.node.network.ProxyVariables;
import io.sampo.node.network.SystemAuthorities;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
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

/**
 * The API key and TLS certificates for one server. Each command-line option overrides the
 * corresponding environment variable.
 */
record ClientCredentials(
    ConnectionOptionNames names,
    @Nullable String apiKey,
    @Nullable Path apiKeyFile,
    @Nullable Path caCert,
    @Nullable Path clientCert,
    @Nullable Path clientKey) {
  /** The maximum size of an API key file. It is far larger than any key or access token. */
  private static final int MAX_KEY_BYTES = 64 << 10;

  /** Validates the options, reads their files and creates a client. */
  RestClient client(URI base, Map<String, String> environment, Duration requestTimeout) {
    try {
      var proxy = ProxyVariables.of(environment).select(base);
      return new RestClient(base, key(environment), tls(base, environment), proxy, requestTimeout);
    } catch (MalformedURLException e) {
      throw CommandFailure.usage(describe(e), "Correct it, or add the server to NO_PROXY.");
    }
  }

  private Optional<String> key(Map<String, String> environment) {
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

  private String readKey(Path file) {
    try (var in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_KEY_BYTES + 1), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "Cannot read the API key: " + describe(e),
          names.in("Check --api-key-file or SAMPO_API_KEY_FILE."));
    }
  }

  private Optional<SSLContext> tls(URI base, Map<String, String> environment) {
    var authority = file(caCert, environment, "SAMPO_CA_CERT");
    var certificate = file(clientCert, environment, "SAMPO_CLIENT_CERT");
    var key = file(clientKey, environment, "SAMPO_CLIENT_KEY");
    if (certificate.isPresent() != key.isPresent()) {
      throw CommandFailure.usage(
          "A client certificate and its private key are needed together",
          names.in("Pass both --client-cert and --client-key."));
    }
    if (base.getScheme().equals("http")) {
      if (authority.isEmpty() && certificate.isEmpty()) {
        return Optional.empty();
      }
      throw CommandFailure.usage(
          "Certificates are given, but " + base + " is not encrypted",
          "Use an https:// URL, or remove the certificate options and variables.");
    }
    try {
      var identity =
          certificate.map(chain -> new ClientSslContexts.Identity(chain, key.orElseThrow()));
      return Optional.of(
          ClientSslContexts.create(authority, SystemAuthorities.of(environment), identity));
    } catch (IOException | GeneralSecurityException e) {
      throw CommandFailure.usage(
          "Cannot load the TLS files: " + describe(e),
          names.in("--ca-cert, --client-cert and --client-key take unencrypted PEM files."));
    }
  }

  private Optional<Path> file(@Nullable Path option, Map<String, String> environment, String name) {
    return Optional.ofNullable(option).or(() -> variable(environment, name).map(Path::of));
  }

  private Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(names.in(name))).filter(value -> !value.isEmpty());
  }

  private static String describe(Exception failure) {
    return switch (failure) {
      case NoSuchFileException e -> e.getFile() + " does not exist";
      case AccessDeniedException e -> "no permission to read " + e.getFile();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
