package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RelayingCoordinatorClientTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final CoordinatorRequest REQUEST =
      new CoordinatorRequest(
          new UUID(1, 2),
          new CatalogCommand.SetKey("k", "\"v\""),
          new PeerId(77),
          Instant.ofEpochMilli(1_234_567),
          null);

  private static final Response DONE = new Response(new CommandOutcome(true, null), 5);

  private final TestPeer member = TestPeer.start().as(1);
  private final TestPeer outside = TestPeer.start().as(2).knowing(member);
  private final List<CoordinatorRequest> heard = new CopyOnWriteArrayList<>();

  @AfterEach
  void end() {
    outside.close();
    member.close();
  }

  /** Starts a relay on a member whose coordinator returns the given response. */
  private void serve(CompletionStage<Response> response) {
    new RelayingCoordinatorClient(
        member.client(),
        (request, _) -> {
          heard.add(request);
          return response;
        },
        () -> true,
        Optional::empty);
  }

  private RelayingCoordinatorClient relay(boolean isIn, CompletionStage<Response> own) {
    return new RelayingCoordinatorClient(
        outside.client(),
        (_, _) -> own,
        () -> isIn,
        () -> Optional.of(new MemberId(member.member())));
  }

  private static Response ask(RelayingCoordinatorClient relay) {
    // join() ignores the interrupt from the test's timeout, so it needs its own.
    return relay.ask(REQUEST, LIMIT).toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void aMemberIsAskedThroughTheNetwork() {
    var rejected = new Response(new CommandOutcome(false, Rejection.NotFound.collection("c")), 9);
    serve(CompletableFuture.completedFuture(rejected));

    assertThat(ask(relay(false, new CompletableFuture<>()))).isEqualTo(rejected);
    assertThat(heard).containsExactly(REQUEST);
  }

  @Test
  void aMemberUsesItsOwnRoute() {
    assertThat(ask(relay(true, CompletableFuture.completedFuture(DONE)))).isEqualTo(DONE);
    assertThat(heard).isEmpty();
  }

  @Test
  void aMemberWithABrokenRouteSwitchesToTheRelay() {
    serve(CompletableFuture.completedFuture(DONE));
    var relay = relay(true, CompletableFuture.failedFuture(new TimeoutException("nobody")));

    assertThatThrownBy(() -> ask(relay)).hasCauseInstanceOf(TimeoutException.class);
    assertThat(ask(relay)).isEqualTo(DONE);
    assertThat(ask(relay)).isEqualTo(DONE);
    assertThat(heard).hasSize(2);
  }

  @Test
  void aMemberWithoutARouteFailsAtOnce() {
    serve(CompletableFuture.failedFuture(new IllegalStateException("no control plane")));

    assertThatThrownBy(() -> ask(relay(false, new CompletableFuture<>())))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOf(PeerRequestException.class)
        .hasMessageContaining("no control plane");
  }
}
