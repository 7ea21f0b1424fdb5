package io.sampo.cluster.backup.store;

import com.google.common.base.Throwables;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkServiceClientConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;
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
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.IdpCommunicationErrorException;

/** Configures the S3 client: credentials, endpoint, timeouts and retries. */
final class S3ClientFactory {
  static final Duration FIRST_BACKOFF = Duration.ofMillis(250);

  private static final int MAX_BACKOFF_FACTOR = 120;
  private static final Duration STS_TIMEOUT = Duration.ofSeconds(10);

  private S3ClientFactory() {}

  /** Builds an S3 client that connects lazily. */
  static S3Client of(S3BucketSettings settings, HttpConnector connector, Duration firstBackoff) {
    var region = Region.of(settings.region());
    var client =
        S3Client.builder()
            .region(region)
            .credentialsProvider(credentials(settings.credentials(), region, connector))
            .defaultsMode(DefaultsMode.STANDARD)
            // Not every S3-compatible service supports the optional checksums.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(config -> config.retryStrategy(retries(firstBackoff)))
            .httpClient(AwsHttpClient.create(connector, BucketHttp.IDLE_TIMEOUT));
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
        .maxAttempts(BucketRetrier.MAX_ATTEMPTS)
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

  /** The providers for IAM roles fetch credentials on demand, and renew them automatically. */
  private static AwsCredentialsProvider credentials(
      S3Credentials source, Region region, HttpConnector connector) {
    return switch (source) {
      case S3Credentials.Keys(var key, var secret, var token) ->
          StaticCredentialsProvider.create(
              token.isPresent()
                  ? AwsSessionCredentials.create(key, secret, token.get())
                  : AwsBasicCredentials.create(key, secret));
      case S3Credentials.WebIdentity identity ->
          named("role " + identity.roleArn(), webIdentity(identity, region, connector));
      case S3Credentials.ContainerRole() ->
          named("the container's role", ContainerCredentialsProvider.builder().build());
      case S3Credentials.InstanceRole(var endpoint) ->
          named(
              "the instance's role",
              InstanceProfileCredentialsProvider.builder()
                  .endpoint(endpoint.map(url -> url.toString().replaceFirst("/$", "")).orElse(null))
                  .build());
    };
  }

  private static AwsCredentialsProvider webIdentity(
      S3Credentials.WebIdentity identity, Region region, HttpConnector connector) {
    var sts =
        StsClient.builder()
            .region(region)
            .defaultsMode(DefaultsMode.STANDARD)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .httpClient(AwsHttpClient.create(connector, STS_TIMEOUT));
    identity.endpoint().ifPresent(sts::endpointOverride);
    return StsWebIdentityTokenFileCredentialsProvider.builder()
        .stsClient(sts.build())
        .roleArn(identity.roleArn())
        .roleSessionName(identity.sessionName())
        .webIdentityTokenFile(identity.tokenFile())
        .build();
  }

  /**
   * Wraps a credentials provider so that its error messages include the role. After an outage, the
   * cause of its error is a {@link BucketException}.
   */
  private static AwsCredentialsProvider named(String role, AwsCredentialsProvider provider) {
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException e) {
        var reason =
            "no access key is configured, and " + role + " gave no credentials: " + e.getMessage();
        boolean isOutage =
            Throwables.getCausalChain(e).stream().anyMatch(cause -> isOutage(cause, provider));
        throw SdkClientException.create(
            reason, isOutage ? BucketException.ofLoginOutage(reason) : e);
      }
    };
  }

  private static boolean isOutage(Throwable cause, AwsCredentialsProvider provider) {
    if (cause instanceof SdkServiceException response) {
      return cause instanceof IdpCommunicationErrorException
          || response.isThrottlingException()
          || BucketException.isTransient(response.statusCode());
    }
    // The instance's role is the default, so a missing service usually means a forgotten key.
    return !(provider instanceof InstanceProfileCredentialsProvider)
        && (cause instanceof SocketException
            || cause instanceof SocketTimeoutException
            || cause instanceof UnknownHostException);
  }
}
