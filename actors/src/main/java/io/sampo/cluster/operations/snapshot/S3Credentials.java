package io.sampo.cluster.operations.snapshot;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** The source of a bucket's credentials. If it fails, no other source is tried. */
public sealed interface S3Credentials {
  /** Fixed keys; temporary ones have a session token. */
  record Keys(String accessKey, String secretKey, Optional<String> sessionToken)
      implements S3Credentials {
    /** Omits the keys, so that it is safe to log. */
    @Override
    public String toString() {
      return "access keys";
    }
  }

  /**
   * A role that STS grants for an OIDC token, as with IAM roles for Kubernetes service accounts.
   *
   * @param endpoint empty means Amazon's STS in the bucket's region
   */
  record WebIdentity(String roleArn, Path tokenFile, String sessionName, Optional<URI> endpoint)
      implements S3Credentials {}

  /** The role of an ECS task or EKS pod, which the SDK finds by {@code AWS_CONTAINER_*}. */
  record ContainerRole() implements S3Credentials {}

  /** The role of an EC2 instance; {@code endpoint} overrides its metadata service. */
  record InstanceRole(Optional<URI> endpoint) implements S3Credentials {}
}
