package io.sampo.cluster.control.metadata;

import static io.sampo.cluster.control.metadata.MetadataFixtures.change;
import static io.sampo.cluster.control.metadata.MetadataFixtures.id;
import static io.sampo.cluster.control.metadata.MetadataFixtures.keySet;
import static io.sampo.cluster.control.metadata.MetadataFixtures.member;
import static io.sampo.cluster.control.metadata.MetadataFixtures.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.ChangeAliases;
import io.sampo.cluster.control.catalog.CatalogEvent.KeySet;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.metadata.RaftLogOperation.Acquire;
import io.sampo.cluster.control.metadata.RaftLogOperation.Announce;
import io.sampo.cluster.control.metadata.RaftLogOperation.Append;
import io.sampo.cluster.control.metadata.RaftLogOperation.Form;
import io.sampo.cluster.raft.RaftStateMachine;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class MetadataStateMachineTest {
  private static final long NO_LIMIT = Long.MAX_VALUE;

  private final MemoryStore store = new MemoryStore();
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(store, metadata);
  private long index;

  private Object apply(RaftLogOperation operation) {
    return state.apply(++index, RaftLogEntryCodec.write(operation));
  }

  private CatalogChange decided(CatalogCommand command) {
    var catalog = metadata.state().catalog();
    return CatalogStateMachine.decide(catalog, command, NO_LIMIT).change(id(100 + index));
  }

  private void append(CatalogChange change) {
    var head = metadata.state().journal();
    var response = apply(new Append(head.fencingToken(), id(9), head.sequence(), List.of(change)));
    assertThat(response).isEqualTo(new RaftApplyResult.Done());
  }

  /** Applies a mix of operations that populates each part of the state. */
  private void fill() {
    apply(new Acquire(null, id(1)));
    apply(new Announce(peer(5, 0)));
    apply(new Announce(peer(6, 3)));
    apply(new Form(new PekkoClusterGeneration(1, member(5, 0).value())));
    append(decided(MetadataFixtures.collection("c", MetadataFixtures.userMetadata())));
    append(decided(MetadataFixtures.collection("ä/😀", null)));
    append(decided(new ChangeAliases(List.of(new AliasAction.Create("c", "a")))));
    append(decided(new CatalogCommand.SetKey("k", "{\"x\":1}")));
    append(
        new CatalogChange(
            id(50), List.of(), new CommandOutcome(false, new Rejection.NotFound("x"))));
  }

  @Test
  void anEmptyStoreIsTheBeginning() {
    assertThat(new MetadataStore(store).load(CatalogState.EMPTY))
        .isEqualTo(new MetadataStore.Stored(0, ClusterState.EMPTY));
  }

  @Test
  void whatIsSavedIsLoaded() {
    fill();

    var stored = new MetadataStore(store).load(CatalogState.EMPTY);

    assertThat(stored.applied()).isEqualTo(index);
    assertThat(stored.state()).isEqualTo(metadata.state());
    assertThat(stored.state().catalog().collections()).containsOnlyKeys("c", "ä/😀");
    assertThat(stored.state().catalog().aliases()).containsEntry("a", "c");
    assertThat(stored.state().catalog().outcomes().of(id(50))).isPresent();
    assertThat(stored.state().peers().known()).containsOnlyKeys(5L, 6L);
    assertThat(stored.state().journal().holder()).isEqualTo(id(1));
  }

  @Test
  void outcomesAreLoadedAsTheyWereWhileOldOnesGiveWay() {
    fill();

    for (int i = 0; i < 100; i++) {
      var rejection = new Rejection.NotFound("\"ä\\😀".repeat(30 * i));
      append(new CatalogChange(id(1000 + i), List.of(), new CommandOutcome(false, rejection)));

      assertThat(new MetadataStore(store).load(CatalogState.EMPTY).state())
          .isEqualTo(metadata.state());
    }
    assertThat(metadata.state().catalog().outcomes().of(id(1000))).isEmpty();
  }

  @Test
  void peersAreReadAlone() {
    assertThat(new MetadataStore(store).loadVisible().state().peers().known()).isEmpty();

    fill();

    assertThat(new MetadataStore(store).loadVisible().state().peers())
        .isEqualTo(metadata.state().peers());
  }

  @Test
  void collectionListenersIgnoreKeysAndAliases() {
    var heard = new ArrayList<List<String>>();
    metadata
        .catalog()
        .listenToCollections(now -> heard.add(List.copyOf(now.collections().keySet())));

    fill();
    append(decided(new CatalogCommand.DeleteCollection("c")));

    assertThat(heard).containsExactly(List.of("c"), List.of("c", "ä/😀"), List.of("ä/😀"));
  }

  @Test
  void aRestartGoesOnAndPublishesWhatItHas() {
    fill();

    var again = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    var restarted = new MetadataStateMachine(store, again);

    assertThat(again.state()).isEqualTo(metadata.state());
    assertThat(again.catalog().state()).isEqualTo(metadata.catalog().state());
    assertThat(restarted.applied()).isEqualTo(index);
  }

  @Test
  void entriesThatWereAppliedBeforeAreSkipped() {
    fill();
    var before = metadata.state();
    var entries = store.size();

    for (long again = 1; again <= index; again++) {
      var response = state.apply(again, RaftLogEntryCodec.write(new Acquire(null, id(2))));
      assertThat(response).isInstanceOf(RaftApplyResult.class);
    }

    assertThat(metadata.state()).isSameAs(before);
    assertThat(state.applied()).isEqualTo(index);
    assertThat(store.size()).isEqualTo(entries);
  }

  @Test
  void onlyWhatChangedIsWritten() {
    fill();
    var head = "ch";

    append(keySet(metadata.state().catalog().index() + 1));
    assertThat(store.touched())
        .containsExactlyInAnyOrder(head, "ckkey" + metadata.state().catalog().index());

    append(decided(new ChangeAliases(List.of(new AliasAction.Rename("a", "b")))));
    assertThat(store.touched()).containsExactlyInAnyOrder(head, "caa", "cab");

    append(decided(new CatalogCommand.DeleteCollection("c")));
    assertThat(store.touched()).containsExactlyInAnyOrder(head, "ccc", "cab");

    apply(new Announce(peer(5, 1)));
    assertThat(store.touched()).containsExactly(head);
    assertThat(new MetadataStore(store).load(CatalogState.EMPTY).state())
        .isEqualTo(metadata.state());
  }

  @Test
  void aSnapshotMakesAnotherTheSame() {
    fill();
    var value = "\"" + "x".repeat(60_000) + "\"";
    for (int i = 0; i < 10; i++) { // too large for one snapshot chunk
      long next = metadata.state().catalog().index() + 1;
      append(change(1000 + i, new KeySet(next, "big" + i, value)));
    }
    var chunks = state.snapshot();
    assertThat(chunks).hasSizeGreaterThan(1);
    assertThat(chunks).allMatch(chunk -> chunk.length <= RaftStateMachine.MAX_CHUNK_BYTES);

    var otherStore = new MemoryStore();
    var otherMetadata = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    var other = new MetadataStateMachine(otherStore, otherMetadata);
    other.apply(
        1, RaftLogEntryCodec.write(new Announce(peer(9, 0)))); // the snapshot install removes this
    other.install(index, chunks);

    assertThat(otherMetadata.state()).isEqualTo(metadata.state());
    assertThat(other.applied()).isEqualTo(index);
    assertThat(new MetadataStore(otherStore).load(CatalogState.EMPTY))
        .isEqualTo(new MetadataStore(store).load(CatalogState.EMPTY));
    assertThat(other.snapshot()).containsExactlyElementsOf(new ArrayList<>(chunks));
  }

  @Test
  void aSnapshotOfManyCollectionsIsCompressed() {
    fill();
    var before = metadata.state();
    var model = before.catalog().resolve("ä/😀").orElseThrow();
    var collections = new TreeMap<String, CollectionEntry>();
    for (int i = 0; i <= MetadataStateMachine.MAX_UNCOMPRESSED_COLLECTIONS; i++) {
      collections.put(
          "c" + i,
          new CollectionEntry(
              "c" + i,
              new UUID(1, i),
              model.config(),
              Map.of(),
              model.shards(),
              List.of(),
              List.of(),
              0));
    }
    var catalog =
        new CatalogState(
            before.catalog().index() + 1,
            collections,
            new TreeMap<>(),
            new TreeMap<>(),
            RecentCommandOutcomes.NONE);
    state.replace(new ClusterState(catalog, before.peers(), before.formation(), before.journal()));

    var chunks = state.snapshot();

    assertThat(chunks.stream().mapToInt(chunk -> chunk.length).sum())
        .isLessThan(100 * collections.size());
    var otherMetadata = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    new MetadataStateMachine(new MemoryStore(), otherMetadata).install(index, chunks);
    assertThat(otherMetadata.state().catalog().collections().equals(collections)).isTrue();
  }

  @Test
  void anOlderSnapshotIsNotInstalled() {
    fill();
    var old = state.snapshot();
    var oldIndex = index;
    append(keySet(metadata.state().catalog().index() + 1));
    var now = metadata.state();

    state.install(oldIndex, old);

    assertThat(metadata.state()).isSameAs(now);
    assertThat(state.applied()).isEqualTo(index);
  }

  @Test
  void everyStateIsPublished() {
    var told = new ArrayList<ClusterState>();
    metadata.listen(told::add);

    apply(new Acquire(null, id(1)));
    append(keySet(1));

    assertThat(told).hasSize(2);
    assertThat(told.getLast()).isSameAs(metadata.state());
    assertThat(metadata.catalog().state().keys()).containsKey("key1");
  }

  @Test
  void anAdmissionReplacesWhatWasStored() {
    fill();
    var book = PeerRegistry.NONE.with(peer(5, 0)).with(peer(7, 1));

    new MetadataStore(store).admit(new JoiningPeerInitialState(member(7, 1).value(), book));

    assertThat(new MetadataStore(store).load(CatalogState.EMPTY))
        .isEqualTo(new MetadataStore.Stored(0, ClusterState.EMPTY));
    assertThat(new MetadataStore(store).loadVisible().state().peers()).isEqualTo(book);
  }

  @Test
  void aReturningPeerPublishesNothingOfItsEarlierLifeEvenAfterARestart() {
    var book = PeerRegistry.NONE.with(peer(5, 0)).with(peer(6, 1));
    var joinerStore = new MemoryStore();
    new MetadataStore(joinerStore).admit(new JoiningPeerInitialState(member(6, 1).value(), book));
    var joiner = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    List<Supplier<RaftLogOperation>> history =
        List.of(
            () -> new Acquire(null, id(1)),
            () -> new Announce(peer(5, 0)),
            () -> new Announce(peer(6, 0)),
            () -> appending(MetadataFixtures.collection("c", null)),
            () -> appending(new CatalogCommand.RemovePeer(new PeerId(6), true)));

    for (var entry : history) {
      var operation = entry.get();
      apply(operation);
      new MetadataStateMachine(joinerStore, joiner)
          .apply(index, RaftLogEntryCodec.write(operation));
      assertThat(joiner.state()).isEqualTo(ClusterState.of(book));
    }
    var admission = new Announce(peer(6, 1));
    apply(admission);
    new MetadataStateMachine(joinerStore, joiner).apply(index, RaftLogEntryCodec.write(admission));

    assertThat(joiner.state()).isEqualTo(metadata.state());
    assertThat(joiner.catalog().state().collections()).containsOnlyKeys("c");
  }

  private Append appending(CatalogCommand command) {
    var head = metadata.state().journal();
    return new Append(head.fencingToken(), id(9), head.sequence(), List.of(decided(command)));
  }
}
