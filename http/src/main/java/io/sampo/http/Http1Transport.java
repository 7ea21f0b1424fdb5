package io.sampo.http;

import io.sampo.cluster.socket.ClientListener;
import io.sampo.cluster.socket.OpenConnection;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.impl.engine.server.GracefulTerminatorStage;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import scala.Option;

/** Serves HTTP/1.1 with Pekko's server layer, behind a {@link RequestFraming} per connection. */
final class Http1Transport {
  private Http1Transport() {}

  static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system,
      RestSettings rest,
      org.apache.pekko.http.javadsl.settings.ServerSettings server,
      Function<OpenConnection, Flow<HttpRequest, HttpResponse, NotUsed>> handler) {
    var classic = system.classicSystem();
    var settings = (ServerSettings) server;
    var tls = rest.clientSecurity().tls();
    var layer =
        GracefulTerminatorStage.apply(classic, settings)
            .atop(
                Http.apply(classic)
                    .serverLayer(settings, Option.empty(), classic.log(), tls.isPresent()));
    return new ClientListener(system, settings, tls)
        .bind(
            rest.host(),
            rest.port(),
            connection -> {
              var framing = new FramingStage();
              return Flow.fromGraph(framing)
                  .viaMat(
                      adapt(handler.apply(connection)).joinMat(layer, Keep.right()), Keep.right())
                  .map(framing::explain);
            },
            () -> {});
  }

  /** Gives the handler the Scala types of Pekko's layer. */
  private static Flow<
          org.apache.pekko.http.scaladsl.model.HttpRequest,
          org.apache.pekko.http.scaladsl.model.HttpResponse,
          NotUsed>
      adapt(Flow<HttpRequest, HttpResponse, NotUsed> handler) {
    return Flow.<org.apache.pekko.http.scaladsl.model.HttpRequest, HttpRequest>fromFunction(
            request -> request)
        .via(handler)
        .map(org.apache.pekko.http.scaladsl.model.HttpResponse.class::cast);
  }
}
