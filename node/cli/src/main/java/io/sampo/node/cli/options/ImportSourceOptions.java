package io.sampo.node.cli.options;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.ConnectionOptionNames;
import io.sampo.node.cli.session.Session;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The API key and certificate options for the source of an import. The target's credentials are
 * never sent to the source.
 */
public final class ImportSourceOptions {
  @Option(
      names = "--source-api-key",
      paramLabel = "KEY",
      description = "A read-only key is enough (SAMPO_SOURCE_API_KEY).")
  private @Nullable String apiKey;

  @Option(
      names = "--source-api-key-file",
      paramLabel = "FILE",
      description = "File with the key (SAMPO_SOURCE_API_KEY_FILE).")
  private @Nullable Path apiKeyFile;

  @Option(
      names = "--source-ca-cert",
      paramLabel = "FILE",
      description = "CAs to trust, as PEM (SAMPO_SOURCE_CA_CERT).")
  private @Nullable Path caCert;

  @Option(
      names = "--source-client-cert",
      paramLabel = "FILE",
      description = "Client certificate (SAMPO_SOURCE_CLIENT_CERT).")
  private @Nullable Path clientCert;

  @Option(
      names = "--source-client-key",
      paramLabel = "FILE",
      description = "Its private key (SAMPO_SOURCE_CLIENT_KEY).")
  private @Nullable Path clientKey;

  public RestClient client(String url, Session session) {
    return new ClientCredentials(
            ConnectionOptionNames.SOURCE, apiKey, apiKeyFile, caCert, clientCert, clientKey)
        .client(
            ConnectionOptions.parseUrl(url, "SOURCE"),
            session.environment(),
            session.client().requestTimeout());
  }
}
