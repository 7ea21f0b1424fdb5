package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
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
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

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

  /** Wraps a credentials provider so that its error messages include the role. */
  private static AwsCredentialsProvider named(String role, AwsCredentialsProvider provider) {
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException e) {
        throw SdkClientException.create(
            "no access key is configured, and " + role + " gave no credentials: " + e.getMessage(),
            e);
      }
    };
  }
}
