package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.keyless.KeylessClients;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerAuthActivatorTest {
  private static final long SELF = 1;
  private static final long OTHER = 2;

  @TempDir Path storage = Path.of(".");

  /** Starts a peer's authentication, then announces the given members to it one by one. */
  private PeerAuthenticationPolicy start(boolean enabled, long... members) {
    var auth =
        new PeerAuthenticationPolicy(
            new PeerApiKeys(List.of("key")), enabled, KeylessClients.ANY, System::nanoTime);
    var metadata = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    PeerAuthActivator.restore(auth, LocalDisk.INSTANCE, storage);
    PeerAuthActivator.start(
        auth, new PeerId(SELF), metadata, LocalDisk.INSTANCE, storage, Runnable::run);
    var state = new MetadataStateMachine(new MemoryStore(), metadata);
    for (long member : members) {
      var peer =
          new PeerRegistry.Peer(member, "http://peer-" + member + ":6335", "1", new UUID(0, 0));
      state.apply(
          state.applied() + 1, RaftLogEntryCodec.write(new RaftLogOperation.Announce(peer)));
    }
    return auth;
  }

  @Test
  void aPeerDoesNotEnforceBeforeItKnowsThatAllMembersAuthenticate() {
    assertThat(start(true).isEnforced()).isFalse();
    assertThat(start(true, OTHER, SELF).isEnforced()).isFalse();
  }

  @Test
  void theFirstPeerEnforcesAtOnceAndAfterARestartUntilItIsSwitchedOff() {
    assertThat(start(true, SELF).isEnforced()).isTrue();
    assertThat(start(true, OTHER, SELF).isEnforced()).isTrue();
    assertThat(start(false, SELF).isEnforced()).isFalse();
    assertThat(start(true, OTHER, SELF).isEnforced()).isFalse();
  }
}
