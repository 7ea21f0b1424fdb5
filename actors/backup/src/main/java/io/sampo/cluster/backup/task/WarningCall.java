package io.sampo.cluster.backup.task;

import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A task that may succeed with warnings for its client.
 *
 * @param plain the form of releases up to 0.5.0, whose response has no place for them
 */
public record WarningCall<Q>(PeerCall<Q, Boolean> plain, PeerCall<Q, Warnings> withWarnings) {
  /** The response. The component's name is wire format. */
  public record Warnings(List<String> texts) {}

  /** Serves both forms with work that may block. */
  public void serve(PeerTasks peers, Executor executor, BiConsumer<Q, Consumer<String>> work) {
    peers.serveAction(plain, executor, request -> work.accept(request, _ -> {}));
    peers.serve(
        withWarnings,
        executor,
        request -> {
          var texts = new ArrayList<String>();
          work.accept(request, texts::add);
          return new Warnings(texts);
        });
  }

  /** Has a peer run the task, and passes on its warnings before the result completes. */
  public CompletionStage<Boolean> ask(
      PeerTasks peers,
      MetadataCommandClient cluster,
      PeerId peer,
      Q request,
      Consumer<String> warnings) {
    if (!peer.equals(peers.self()) && !cluster.allPeersSupport(withWarnings.sinceProtocol())) {
      return peers.ask(peer, plain, request);
    }
    return peers
        .ask(peer, withWarnings, request)
        .thenApply(response -> {
          response.texts().forEach(warnings);
          return true;
        });
  }
}
