package io.sampo.cluster.control.journal;

import static io.sampo.cluster.raft.FakeGroup.failure;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation.Acquire;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.RaftGroup.Applied;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.runtime.SystemScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RaftJournalExtensionTest {
  private static final UUID SELF = new UUID(1, 1);

  private final RaftJournalExtension access = new RaftJournalExtension();
  private final FakeGroup group = new FakeGroup(leading(member(1)));
  private final List<Acquire> asked = new ArrayList<>();
  private long fencingToken;

  RaftJournalExtensionTest() {
    group.onPropose(operation -> {
      var acquire = (Acquire) RaftLogEntryCodec.readOperation(operation);
      asked.add(acquire);
      var held = acquire.held();
      return CompletableFuture.completedFuture(
          new Applied(
              1,
              held != null && held != fencingToken
                  ? new RaftApplyResult.Fenced(fencingToken)
                  : new RaftApplyResult.Acquired(++fencingToken, 0)));
    });
    access.connect(
        new RaftProposalClient(
            group,
            (_, _, _) -> failure(Kind.UNKNOWN),
            SystemScheduler.INSTANCE,
            TestInstruments.UNREAD),
        new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE),
        SELF);
  }

  private RaftApplyResult.Acquired acquire() {
    return access.acquire().toCompletableFuture().join();
  }

  @Test
  void aStartAcquiresTheJournalAndARestartKeepsItsToken() {
    assertThatThrownBy(access::fencingToken).isInstanceOf(IllegalStateException.class);

    assertThat(acquire().fencingToken()).isEqualTo(1);
    assertThat(acquire().fencingToken()).isEqualTo(2);

    assertThat(access.fencingToken()).isEqualTo(2);
    assertThat(asked).containsExactly(new Acquire(null, SELF), new Acquire(1L, SELF));
  }

  @Test
  void aFreshStartForgetsItsToken() {
    acquire();
    fencingToken = 7;

    access.forget();

    assertThat(acquire().fencingToken()).isEqualTo(8);
  }

  @Test
  void aFencedWriterIsRejectedAndMayReacquireTheJournal() {
    acquire();
    fencingToken = 7;
    for (int i = 0; i < 8; i++) {
      assertThatThrownBy(this::acquire).hasMessageContaining("taken over");
    }
    assertThat(acquire().fencingToken()).isEqualTo(8);
  }

  @Test
  void rejectionsCountFromTheLastTimeItHadTheJournal() {
    acquire();
    for (int round = 0; round < 3; round++) {
      long own = fencingToken;
      fencingToken += 5;
      for (int i = 0; i < 7; i++) {
        assertThatThrownBy(this::acquire).hasMessageContaining("taken over");
      }
      fencingToken = own;
      acquire();
    }
    assertThat(asked).filteredOn(acquire -> acquire.held() == null).hasSize(1);
  }

  @Test
  void withoutALogThereIsNoJournal() {
    assertThatThrownBy(() -> new RaftJournalExtension().acquire())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("not connected");
  }
}
