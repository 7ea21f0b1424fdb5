package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkServiceClientConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.endpoints.EndpointUrl;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/** Configures the S3 client: credentials, endpoint, timeouts and retries. */
final class S3ClientFactory {
  static final Duration FIRST_BACKOFF = Duration.ofMillis(250);

  /** Attempts per S3 request. With backoff and jitter they span 1.5 to 3 minutes. */
  static final int MAX_ATTEMPTS = 13;

  private static final int MAX_BACKOFF_FACTOR = 120;

  private S3ClientFactory() {}

  /** Builds an S3 client that connects lazily. */
  static S3Client of(S3BucketSettings settings, HttpConnector connector, Duration firstBackoff) {
    var region = Region.of(settings.region());
    var client =
        S3Client.builder()
            .region(region)
            .credentialsProvider(
                S3CredentialsProviders.of(settings.credentials(), region, connector))
            .defaultsMode(DefaultsMode.STANDARD)
            // Not every S3-compatible service supports the optional checksums.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(config -> config.retryStrategy(retries(firstBackoff)))
            .httpClient(AwsHttpClients.create(connector, BucketHttp.IDLE_TIMEOUT));
    settings
        .endpoint()
        .ifPresent(endpoint -> sendTo(endpoint, settings.endpointHasBucket(), client));
    return client.build();
  }

  /** An SDK plugin that limits a request to one attempt. */
  static void disableRetries(SdkServiceClientConfiguration.Builder request) {
    request.overrideConfiguration(
        request.overrideConfiguration().toBuilder()
            .retryStrategy(AwsRetryStrategy.doNotRetry())
            .build());
  }

  private static RetryStrategy retries(Duration firstBackoff) {
    var backoff =
        BackoffStrategy.exponentialDelayHalfJitter(
            firstBackoff, firstBackoff.multipliedBy(MAX_BACKOFF_FACTOR));
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(MAX_ATTEMPTS)
        .backoffStrategy(backoff)
        .throttlingBackoffStrategy(backoff)
        .circuitBreakerEnabled(false)
        .build();
  }

  private static void sendTo(URI endpoint, boolean hasBucket, S3ClientBuilder client) {
    var url = endpoint.getHost() != null ? endpoint : withPlaceholderHost(endpoint, client);
    client.forcePathStyle(true).endpointOverride(url);
    if (hasBucket) {
      // The SDK's rules always add the bucket, but also say how to sign.
      var rules = S3EndpointProvider.defaultProvider();
      client.endpointProvider(request ->
          rules
              .resolveEndpoint(request)
              .thenApply(found -> found.toBuilder().endpointUrl(EndpointUrl.fromUri(url)).build()));
    }
  }

  /** The SDK cannot parse a host name with an underscore, so each request sets the real one. */
  private static URI withPlaceholderHost(URI endpoint, S3ClientBuilder client) {
    int port = LenientUrlParser.port(endpoint);
    var placeholder = "://localhost" + (port < 0 ? "" : ":" + port) + endpoint.getRawPath();
    var host = new HostOverride(LenientUrlParser.host(endpoint));
    client.overrideConfiguration(
        client.overrideConfiguration().toBuilder().addExecutionInterceptor(host).build());
    return URI.create(endpoint.getScheme() + placeholder);
  }

  /** Replaces the request's host name before the request is signed. */
  private record HostOverride(String host) implements ExecutionInterceptor {
    @Override
    public SdkHttpRequest modifyHttpRequest(
        Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
      return context.httpRequest().copy(request -> request.host(host));
    }
  }
}
