package io.sampo.cluster.backup.store;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Specifies where the credentials for Azure Blob Storage come from. There is no fallback to another
 * source. No {@code toString} shows a secret.
 */
public sealed interface AzureCredentials {
  /** A key of the storage account, in Base64. */
  record AccessKey(String key) implements AzureCredentials {
    @Override
    public String toString() {
      return "access key";
    }
  }

  /** A shared access signature, as the encoded query of a URL. */
  record SasToken(String query) implements AzureCredentials {
    @Override
    public String toString() {
      return "SAS token";
    }
  }

  /** An application that logs in with a secret. */
  record ClientSecret(Application application, String secret) implements AzureCredentials {
    @Override
    public String toString() {
      return "secret of " + application;
    }
  }

  /** An application that logs in with the token of a Kubernetes service account. */
  record WorkloadIdentity(Application application, Path tokenFile) implements AzureCredentials {}

  /** The identity of the machine. {@code clientId} selects one that a user has assigned. */
  record ManagedIdentity(Optional<String> clientId) implements AzureCredentials {}

  /** An application in Microsoft Entra ID, and the server that issues its tokens. */
  record Application(String clientId, String tenantId, URI authority) {}
}
