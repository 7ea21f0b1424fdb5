package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PeerClientTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final PeerId SELF = new PeerId(1);
  private static final PeerId OTHER = new PeerId(2);
  private static final PeerId DOWN = new PeerId(3);

  record Text(String value) {}

  private static final PeerCall<Text, String> UPPER = named("upper");
  private static final PeerCall<Text, String> LOWER = named("lower");

  private final TestPeer there = TestPeer.start().as(OTHER.value());
  private final TestPeer here = TestPeer.start().as(SELF.value()).knowing(there);
  private final PeerClient client = client(here, SELF);
  private final PeerClient other = client(there, OTHER);

  private static PeerCall<Text, String> named(String name) {
    return PeerCall.named(
        PeerRpcService.BACKUP, name, JsonMappers.peers(), Text.class, String.class);
  }

  /** The peer that counts as down has the member id of the other one, so it would respond. */
  private PeerClient client(TestPeer peer, PeerId self) {
    return PeerClient.over(
        peer.network(),
        new PeerDirectory(
            self,
            () -> List.of(SELF, OTHER, DOWN),
            id -> !id.equals(DOWN),
            id -> Optional.of((id.equals(SELF) ? here : there).member())),
        Runnable::run);
  }

  @AfterEach
  void stop() {
    here.close();
    there.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void serve(PeerClient peer, PeerCall<Text, String> call, String prefix) {
    peer.serve(call, text -> CompletableFuture.completedStage(prefix + text.value()));
  }

  @Test
  void callsOfOneServiceReachTheirOwnHandlers() {
    serve(other, UPPER, "U");
    serve(other, LOWER, "l");

    assertThat(get(client.ask(OTHER, UPPER, new Text("x"), PATIENCE))).isEqualTo("Ux");
    assertThat(get(client.askMember(there.member(), LOWER, new Text("x"), PATIENCE)))
        .isEqualTo("lx");
    assertThatThrownBy(() -> get(client.ask(OTHER, named("new"), new Text("x"), PATIENCE)))
        .hasMessageContaining("BACKUP is not served yet");
  }

  @Test
  void aCallToOneselfKeepsItsExceptionWithAndWithoutACluster() {
    var failure = new IllegalStateException("broken");
    for (var peer : List.of(client, PeerClient.alone(SELF))) {
      serve(peer, UPPER, "U");
      peer.serve(LOWER, _ -> CompletableFuture.failedStage(failure));

      assertThat(get(peer.ask(SELF, UPPER, new Text("x"), PATIENCE))).isEqualTo("Ux");
      assertThatThrownBy(() -> get(peer.ask(SELF, LOWER, new Text("x"), PATIENCE)))
          .cause()
          .isSameAs(failure);
    }
  }

  @Test
  void askOthersSkipsThisPeerAndThoseThatAreDown() {
    serve(client, UPPER, "self ");
    serve(other, UPPER, "other ");

    assertThat(get(client.askOthers(UPPER, new Text("x"), PATIENCE)))
        .isEqualTo(new PeerClient.Responses<>(Map.of(OTHER, "other x"), List.of(DOWN)));
  }

  @Test
  void askAllIncludesThisPeerAndReportsAFailureAsMissing() {
    serve(client, UPPER, "self ");

    assertThat(get(client.askAll(List.of(SELF, OTHER), UPPER, new Text("x"), PATIENCE)))
        .isEqualTo(new PeerClient.Responses<>(Map.of(SELF, "self x"), List.of(OTHER)));
  }

  @Test
  void aCallIsNotSentToAPeerOfAnEarlierProtocol() {
    serve(other, UPPER, "U");
    get(client.ask(OTHER, UPPER, new Text("x"), PATIENCE)); // the peer announces its protocol
    var future = UPPER.since(PeerProtocolVersions.CURRENT + 1);

    assertThatThrownBy(() -> get(client.ask(OTHER, future, new Text("x"), PATIENCE)))
        .hasMessageContaining("it runs an earlier release");
  }
}
