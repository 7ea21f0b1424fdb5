package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.time.Duration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** Adapts an {@link HttpConnector} to the AWS SDK. */
final class AwsHttpClients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private AwsHttpClients() {}

  static SdkHttpClient create(HttpConnector connector, Duration readTimeout) {
    return UrlConnectionHttpClient.create(
        url -> {
          try {
            var connection = connector.open(url);
            connection.setConnectTimeout(Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
            connection.setReadTimeout(Math.toIntExact(readTimeout.toMillis()));
            return connection;
          } catch (IOException e) {
            // With this cause, the SDK would retry a wrong setting for minutes.
            throw SdkClientException.create(e.getMessage());
          }
        });
  }
}
