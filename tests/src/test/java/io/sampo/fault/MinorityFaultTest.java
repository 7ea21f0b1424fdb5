package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a peer without a majority does under default settings. */
@Tag("extended")
class MinorityFaultTest extends ClusterTestBase {

  @Test
  void aPeerThatIsCutOffServesOnlyReadsThatAllowPartialResults() {
    var cluster = clusters.sharedCuttable();
    var metadata = "{'sampo_changes': {'retain_sec': 3600}}";
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, metadata);
    var alone = cluster.followers().getFirst();
    cluster.awaitOk("a write", () -> collection.upsert(alone, 1, 1));

    cluster.network().isolate(alone.number());
    cluster.awaitTrue("an unready peer", () -> !alone.isReady());

    assertThat(collection.retrieve(alone, 1).status()).isEqualTo(503);
    assertThat(write(collection, alone, Kind.UPSERT, 2, 0).status()).isEqualTo(503);
    assertThat(alone.post(collection.path() + "/changes", "{'start': 'scan'}").status())
        .isEqualTo(503);
    var count = "/collections/%s/points/count?allow_partial=true".formatted(collection.name());
    assertThat(alone.call("POST", count, "{}").path("count").asInt()).isEqualTo(1);
    cluster.network().heal();
    cluster.awaitHealth();
    cluster.awaitTrue("a read", () -> collection.number(alone, 1).isPresent());
    assertThat(collection.number(alone, 1)).contains(1L);
  }

  @Test
  @Tag("long")
  void aPeerThatStartsAloneIsReadyAndServesNoPoints() {
    var cluster = clusters.started(3);
    var metadata = "{'sampo_changes': {'retain_sec': 3600}}";
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, metadata);
    cluster.peers().forEach(Peer::kill);

    var first = cluster.peer(0);
    first.start();

    assertThat(first.post(collection.path() + "/changes", "{'start': 'scan'}").status())
        .isEqualTo(503);
    assertThat(copies(collection, first)).allSatisfy(MinorityFaultTest::assertCutOff);
    assertThat(collection.retrieve(first, 1).status()).isEqualTo(503);
    assertThat(write(collection, first, Kind.UPSERT, 1, 0).status()).isEqualTo(503);
    assertThat(first.isReady()).isTrue();

    first.kill();
    first.set("cluster.serve_in_minority", "true");
    first.start();
    assertThat(copies(collection, first)).allMatch(Response::isOk);
  }

  @Test
  void oneOfTwoPeersTakesACompareAndSetOnlyIfTheOtherHasStoppedInOrder() {
    var cluster = clusters.started(2);
    var collection = ReplicatedCollection.createUnset(cluster, 0);
    var staying = cluster.peer(0);
    var other = cluster.peer(1);
    cluster.awaitOk("a write", () -> write(collection, staying, Kind.UPSERT, 1, 0));

    other.kill();
    cluster.awaitOk("a write", () -> write(collection, staying, Kind.UPSERT, 2, 0));
    assertThat(write(collection, staying, Kind.SET_N_IF, 3, 2).status()).isEqualTo(503);
    assertThat(write(collection, staying, Kind.INSERT, 3, 0).status()).isEqualTo(503);
    var byFilter = "{'filter': {'must': [{'key': 'n', 'match': {'value': 9}}]}}";
    var path = "/collections/%s/points/delete?timeout=2".formatted(collection.name());
    var deletion = Request.of("POST", path, byFilter);
    cluster.awaitOk("a deletion", () -> staying.send(deletion));
    assertThat(staying.send(deletion.requiringChange()).status()).isEqualTo(503);
    assertThat(staying.isReady()).isTrue();
    assertThat(copies(collection, staying)).allMatch(Response::isOk);

    other.start();
    cluster.awaitHealth();
    collection.awaitActive();
    other.terminate();
    cluster.awaitOk("a claim", () -> write(collection, staying, Kind.SET_N_IF, 4, 2));

    other.start();
    collection.awaitRecovery();
    assertThat(collection.number(other, 1)).contains(4L);
  }

  @Test
  @Tag("long")
  void oneOfTwoPeersTakesNoCompareAndSetIfTheStoppedOneHasWritesThatItLacks() {
    var cluster = clusters.cuttable(2).start();
    var collection = ReplicatedCollection.createUnset(cluster, 0);
    var staying = cluster.peer(0);
    var other = cluster.peer(1);
    cluster.awaitOk("a write", () -> write(collection, other, Kind.UPSERT, 1, 0));

    cluster.network().isolateOut(staying.number());
    cluster.awaitTrue(
        "a write that one replica lacks",
        () ->
            write(collection, other, Kind.UPSERT, 2, 0).isOk()
                && other.logs("Marking the replica"));
    other.terminate();

    cluster.awaitOk("a write", () -> write(collection, staying, Kind.UPSERT, 4, 0));
    assertThat(write(collection, staying, Kind.SET_N_IF, 5, 4).status()).isEqualTo(503);
  }

  private static Response write(
      ReplicatedCollection collection, Peer peer, Kind kind, long value, long expected) {
    var write = new PointWrite(kind, Set.of(1L), value, expected);
    return peer.send(write.request(collection.name(), "wait=true&timeout=2"));
  }

  /** Asks a peer for each kind of snapshot, and for a backup. */
  private static List<Response> copies(ReplicatedCollection collection, Peer peer) {
    var path = collection.path();
    var backup = "{'collections': ['%s']}".formatted(collection.name());
    return List.of(
        peer.post(path + "/snapshots", ""),
        peer.post(path + "/shards/0/snapshots", ""),
        peer.get(path + "/shards/0/snapshot"),
        peer.post("/snapshots", ""),
        peer.post("/backups", backup));
  }

  private static void assertCutOff(Response outcome) {
    assertThat(outcome.status()).isEqualTo(503);
    assertThat(outcome.toString()).contains("cut off", "cluster.serve_in_minority");
  }
}
