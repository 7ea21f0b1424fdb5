package io.sampo.cluster.backup.store;

import com.google.common.base.Throwables;
import io.sampo.runtime.http.HttpConnector;
import java.net.SocketException;
import java.net.SocketTimeoutException;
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
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.IdpCommunicationErrorException;

/**
 * Creates AWS SDK credentials providers. Providers for IAM roles fetch credentials on demand and
 * renew them automatically.
 */
final class S3CredentialsProviders {
  private static final Duration STS_TIMEOUT = Duration.ofSeconds(10);

  private S3CredentialsProviders() {}

  static AwsCredentialsProvider of(S3Credentials source, Region region, HttpConnector connector) {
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
            .httpClient(AwsHttpClients.create(connector, STS_TIMEOUT));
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
