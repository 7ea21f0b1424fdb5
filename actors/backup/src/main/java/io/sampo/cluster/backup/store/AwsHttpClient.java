package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.time.Duration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * Adapts an {@link HttpConnector} to the AWS SDK. It sends each request that has a body under an
 * {@link UploadWatchdog}.
 */
record AwsHttpClient(SdkHttpClient client, Duration timeout) implements SdkHttpClient {

  /** {@code timeout} is how long a server may neither read nor send. */
  static SdkHttpClient create(HttpConnector connector, Duration timeout) {
    return new AwsHttpClient(createUnwatched(new BucketHttp(connector, timeout)), timeout);
  }

  private static SdkHttpClient createUnwatched(BucketHttp http) {
    return UrlConnectionHttpClient.create(url -> {
      try {
        return http.open(url);
      } catch (IOException e) {
        // With this cause, the SDK would retry a wrong setting for minutes.
        throw SdkClientException.create(e.getMessage());
      }
    });
  }

  /**
   * With {@code Expect: 100-continue}, the JDK drops the body of an early error, and so its code.
   * Without it, a server that stops reading looks like a broken connection. So only a retry has it.
   */
  private static SdkHttpRequest expectOnlyInRetries(SdkHttpRequest request) {
    boolean isFirst =
        request.firstMatchingHeader("amz-sdk-request").orElse("").startsWith("attempt=1;");
    return isFirst ? request.copy(plain -> plain.removeHeader("Expect")) : request;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    var body = request.contentStreamProvider();
    if (body.isEmpty()) {
      return client.prepareRequest(request);
    }
    var watchdog = new UploadWatchdog(timeout);
    var upload =
        client.prepareRequest(
            HttpExecuteRequest.builder()
                .request(expectOnlyInRetries(request.httpRequest()))
                .contentStreamProvider(() -> watchdog.watch(body.get().newStream()))
                .build());
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        return watchdog.run(upload);
      }

      @Override
      public void abort() {
        upload.abort();
      }
    };
  }

  @Override
  public String clientName() {
    return client.clientName();
  }

  @Override
  public void close() {
    client.close();
  }
}
