package io.sampo.cluster.backup.store;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Specifies where the credentials for an S3 bucket come from. There is no fallback to another
 * source.
 */
public sealed interface S3Credentials {
  /** Static access keys. {@code sessionToken} is present only for temporary credentials. */
  record Keys(String accessKey, String secretKey, Optional<String> sessionToken)
      implements S3Credentials {
    /** Returns a description without the keys, which is safe to log. */
    @Override
    public String toString() {
      return "access keys";
    }
  }

  /**
   * Credentials obtained from AWS STS in exchange for an OIDC token, as with IAM roles for
   * Kubernetes service accounts.
   *
   * @param endpoint empty means Amazon's STS in the bucket's region
   */
  record WebIdentity(String roleArn, Path tokenFile, String sessionName, Optional<URI> endpoint)
      implements S3Credentials {}

  /**
   * Credentials from the IAM role of an ECS task or EKS pod. The AWS SDK locates them through the
   * {@code AWS_CONTAINER_*} environment variables.
   */
  record ContainerRole() implements S3Credentials {}

  /**
   * Credentials from the IAM role of an EC2 instance. {@code endpoint} overrides the address of the
   * instance metadata service.
   */
  record InstanceRole(Optional<URI> endpoint) implements S3Credentials {}
}
