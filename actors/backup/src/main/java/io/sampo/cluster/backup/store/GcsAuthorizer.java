package io.sampo.cluster.backup.store;

import com.google.api.client.http.HttpRequest;
import com.google.api.client.http.HttpRequestInitializer;
import com.google.api.services.storage.StorageScopes;
import com.google.auth.http.HttpCredentialsAdapter;
import com.google.auth.http.HttpTransportFactory;
import com.google.auth.oauth2.ComputeEngineCredentials;
import com.google.auth.oauth2.ExternalAccountCredentials;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ImpersonatedCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import com.google.auth.oauth2.UserCredentials;
import com.google.common.base.Throwables;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.HttpConnector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Adds a token to each request for Google Cloud Storage. Google's library fetches it at first use,
 * and renews it before it expires. Thread-safe.
 */
final class GcsAuthorizer implements HttpRequestInitializer {
  private final String source;
  private final BucketRetrier.Attempt<GoogleCredentials> loader;
  private @Nullable HttpCredentialsAdapter loaded;

  private GcsAuthorizer(String source, BucketRetrier.Attempt<GoogleCredentials> loader) {
    this.source = source;
    this.loader = loader;
  }

  static HttpRequestInitializer of(
      GcsCredentials credentials, HttpConnector connector, HttpConnector metadata) {
    return switch (credentials) {
      case GcsCredentials.Anonymous() -> _ -> {};
      case GcsCredentials.Json(var source, var content) ->
          new GcsAuthorizer(
              source,
              () -> parse(content, () -> new GcsHttpTransport(TokenHttp.toService(connector))));
      case GcsCredentials.MetadataServer() ->
          new GcsAuthorizer(
              "no key is configured, and the metadata server",
              () ->
                  ComputeEngineCredentials.newBuilder()
                      .setHttpTransportFactory(
                          () -> new GcsHttpTransport(TokenHttp.toMetadata(metadata)))
                      .build());
    };
  }

  private static GoogleCredentials parse(String json, HttpTransportFactory transport)
      throws IOException {
    var in = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8));
    var type = JsonMappers.PLAIN.readTree(json).path("type").asText();
    GoogleCredentials credentials =
        switch (type) {
          // As in Qdrant, a service account signs its own tokens and needs no token endpoint.
          case "service_account" ->
              ServiceAccountCredentials.fromStream(in, transport)
                  .createWithUseJwtAccessWithScope(true);
          case "external_account" -> ExternalAccountCredentials.fromStream(in, transport);
          case "impersonated_service_account" -> ImpersonatedCredentials.fromStream(in, transport);
          case "authorized_user" -> UserCredentials.fromStream(in, transport);
          default -> throw new IOException("the type \"" + type + "\" is not supported");
        };
    return credentials.createScoped(StorageScopes.DEVSTORAGE_FULL_CONTROL);
  }

  @Override
  public void initialize(HttpRequest request) throws BucketException {
    try {
      load().initialize(request);
      request.setUnsuccessfulResponseHandler(null); // it would fetch a token for no retry
    } catch (IOException | RuntimeException e) {
      var cause = Throwables.getRootCause(e);
      throw TokenHttp.translate(
          source, e, e.getMessage() + (cause.equals(e) ? "" : " (" + cause + ")"));
    }
  }

  private synchronized HttpCredentialsAdapter load() throws IOException {
    if (loaded == null) {
      loaded = new HttpCredentialsAdapter(loader.send());
    }
    return loaded;
  }
}
