package io.sampo.cluster.backup.store;

import com.azure.core.credential.TokenCredential;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpPipeline;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.policy.AddDatePolicy;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.identity.AadCredentialBuilderBase;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import com.azure.identity.WorkloadIdentityCredentialBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.StorageSharedKeyCredentialPolicy;
import com.google.common.base.Throwables;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/**
 * Builds the pipelines through which Microsoft's libraries send requests. Unlike their defaults,
 * these do not log, trace or report usage.
 */
final class AzurePipelines {
  /**
   * The endpoint that the library is given. It would misread an account in the path of a named
   * host, as in {@code http://azurite:10000/account}, so the pipeline inserts the real one.
   */
  static final String PLACEHOLDER = "https://account.invalid";

  private static final String SCOPE = "https://storage.azure.com/.default";

  private AzurePipelines() {}

  /** Returns a pipeline that makes one authorized attempt of a request to the account. */
  static HttpPipeline forStorage(
      AzureBucketSettings settings, HttpConnector connector, HttpConnector metadata) {
    var endpoint = settings.endpoint().toString().replaceFirst("/+$", "");
    return new HttpPipelineBuilder()
        .httpClient(new AzureHttpClient(new BucketHttp(connector)::send))
        .policies(
            before(request -> request.setUrl(endpoint + request.getUrl().getFile())),
            before(AzurePipelines::completeHeaders),
            new AddDatePolicy(),
            authorization(settings, connector, metadata))
        .build();
  }

  /** Makes the headers that a key signs equal to those that the JDK sends. */
  private static void completeHeaders(HttpRequest request) {
    if (request.getBodyAsBinaryData() == null) {
      request.setHeader(HttpHeaderName.CONTENT_LENGTH, "0"); // or the library would sign "null"
    }
    if (request.getHttpMethod() == HttpMethod.DELETE) {
      request.setHeader(HttpHeaderName.CONTENT_TYPE, "application/octet-stream");
    }
  }

  private static HttpPipelinePolicy authorization(
      AzureBucketSettings settings, HttpConnector connector, HttpConnector metadata) {
    return switch (settings.credentials()) {
      case AzureCredentials.AccessKey(var key) ->
          new StorageSharedKeyCredentialPolicy(
              new StorageSharedKeyCredential(settings.account(), key));
      case AzureCredentials.SasToken(var query) ->
          before(request -> {
            var url = request.getUrl();
            request.setUrl(url + (url.getQuery() == null ? "?" : "&") + query);
          });
      case AzureCredentials.ClientSecret(var application, var secret) ->
          bearer(
              "the secret of client " + application.clientId(),
              logIn(new ClientSecretCredentialBuilder(), application, connector)
                  .clientSecret(secret)
                  .build());
      case AzureCredentials.WorkloadIdentity(var application, var tokenFile) ->
          bearer(
              "the workload identity of client " + application.clientId(),
              logIn(new WorkloadIdentityCredentialBuilder(), application, connector)
                  .tokenFilePath(tokenFile.toString())
                  .build());
      case AzureCredentials.ManagedIdentity(var clientId) ->
          bearer(
              "no key is configured, and the managed identity",
              new ManagedIdentityCredentialBuilder()
                  .clientId(clientId.orElse(null))
                  .pipeline(forTokens(TokenHttp.toMetadata(metadata)))
                  .build());
    };
  }

  private static <T extends AadCredentialBuilderBase<T>> T logIn(
      T builder, AzureCredentials.Application application, HttpConnector connector) {
    return builder
        .clientId(application.clientId())
        .tenantId(application.tenantId())
        .authorityHost(application.authority().toString())
        .disableInstanceDiscovery()
        .pipeline(forTokens(TokenHttp.toService(connector)));
  }

  private static HttpPipeline forTokens(TokenHttp http) {
    return new HttpPipelineBuilder().httpClient(new AzureHttpClient(http)).build();
  }

  /** The credential caches its token, and renews it before it expires. */
  private static HttpPipelinePolicy bearer(String source, TokenCredential credential) {
    return before(request -> {
      try {
        var token = credential.getTokenSync(new TokenRequestContext().addScopes(SCOPE));
        request.setHeader(HttpHeaderName.AUTHORIZATION, "Bearer " + token.getToken());
      } catch (RuntimeException e) {
        var cause = Throwables.getRootCause(e);
        var reason = cause instanceof IOException ? cause.toString() : cause.getMessage();
        throw new UncheckedIOException(TokenHttp.translate(source, e, reason));
      }
    });
  }

  private static HttpPipelinePolicy before(Consumer<HttpRequest> change) {
    return new HttpPipelineSyncPolicy() {
      @Override
      protected void beforeSendingRequest(HttpPipelineCallContext context) {
        change.accept(context.getHttpRequest());
      }
    };
  }
}
