package io.sampo.cluster.backup.store;

/**
 * Specifies where the credentials for Google Cloud Storage come from. There is no fallback to
 * another source.
 */
public sealed interface GcsCredentials {
  /**
   * The content of a file of credentials: the key of a service account, the configuration of a
   * federated identity, or a login with {@code gcloud}.
   *
   * @param source names the setting or the file in errors
   */
  record Json(String source, String content) implements GcsCredentials {
    /** Returns a description without the content, which is safe to log. */
    @Override
    public String toString() {
      return source;
    }
  }

  /** The service account of the machine, or the workload identity of a pod in GKE. */
  record MetadataServer() implements GcsCredentials {}

  /** No credentials, for an emulator. */
  record Anonymous() implements GcsCredentials {}
}
