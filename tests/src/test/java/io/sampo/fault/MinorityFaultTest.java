package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what a peer without a majority does under default settings. */
@Timeout(400)
@Tag("extended")
class MinorityFaultTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aPeerThatIsCutOffServesOnlyReadsThatAllowPartialResults() {
    var cluster = clusters.sharedCuttable();
    var metadata = "{\"sampo_changes\": {\"retain_sec\": 3600}}";
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, metadata);
    var alone = cluster.followers().getFirst();
    cluster.awaitTrue("a write", LIMIT, () -> collection.upsert(alone, 1, 1, "weak").isOk());

    cluster.network().isolate(alone.number());
    cluster.awaitTrue("an unready peer", LIMIT, () -> !alone.isReady());

    assertThat(status(collection.retrieve(alone, 1))).isEqualTo(503);
    assertThat(status(write(collection, alone, Kind.UPSERT, 2, 0))).isEqualTo(503);
    var changes = "/collections/%s/changes".formatted(collection.name());
    var scan = Optional.of("{\"start\": \"scan\"}");
    assertThat(status(alone.send("POST", changes, scan, LIMIT))).isEqualTo(503);
    var count = "/collections/%s/points/count?allow_partial=true".formatted(collection.name());
    assertThat(alone.call("POST", count, "{}", LIMIT).path("count").asInt()).isEqualTo(1);
    cluster.network().heal();
    cluster.awaitHealth();
    cluster.awaitTrue("a read", LIMIT, () -> collection.number(alone, 1).isPresent());
    assertThat(collection.number(alone, 1)).contains(1L);
  }

  @Test
  @Tag("long")
  void aPeerThatStartsAloneIsReadyAndServesNoPoints() {
    var cluster = clusters.direct(3);
    cluster.start();
    var metadata = "{\"sampo_changes\": {\"retain_sec\": 3600}}";
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, metadata);
    cluster.peers().forEach(Peer::kill);

    var first = cluster.peer(0);
    first.start(LIMIT);

    var changes = "/collections/%s/changes".formatted(collection.name());
    var scan = Optional.of("{\"start\": \"scan\"}");
    assertThat(status(first.send("POST", changes, scan, LIMIT))).isEqualTo(503);
    assertThat(copies(collection, first)).allSatisfy(MinorityFaultTest::assertCutOff);
    assertThat(status(collection.retrieve(first, 1))).isEqualTo(503);
    assertThat(status(write(collection, first, Kind.UPSERT, 1, 0))).isEqualTo(503);
    assertThat(first.isReady()).isTrue();

    first.kill();
    first.set("cluster.serve_in_minority", "true");
    first.start(LIMIT);
    assertThat(copies(collection, first)).allMatch(RequestOutcome::isOk);
  }

  @Test
  void oneOfTwoPeersTakesACompareAndSetOnlyIfTheOtherHasStoppedInOrder() {
    var cluster = clusters.direct(2);
    cluster.start();
    var collection = ReplicatedCollection.createUnset(cluster);
    var staying = cluster.peer(0);
    var other = cluster.peer(1);
    cluster.awaitTrue("a write", LIMIT, () -> write(collection, staying, Kind.UPSERT, 1, 0).isOk());

    other.kill();
    cluster.awaitTrue("a write", LIMIT, () -> write(collection, staying, Kind.UPSERT, 2, 0).isOk());
    assertThat(status(write(collection, staying, Kind.SET_N_IF, 3, 2))).isEqualTo(503);
    assertThat(status(write(collection, staying, Kind.INSERT, 3, 0))).isEqualTo(503);
    var byFilter = "{\"filter\": {\"must\": [{\"key\": \"n\", \"match\": {\"value\": 9}}]}}";
    var path = "/collections/%s/points/delete?timeout=2".formatted(collection.name());
    var deletion = new PointRequest("POST", path, Map.of(), byFilter);
    var url = staying.process().url();
    cluster.awaitTrue("a deletion", LIMIT, () -> deletion.send(url, LIMIT).isOk());
    assertThat(status(deletion.requiringChange().send(url, LIMIT))).isEqualTo(503);
    assertThat(staying.isReady()).isTrue();
    assertThat(copies(collection, staying)).allMatch(RequestOutcome::isOk);

    other.start(LIMIT);
    cluster.awaitHealth();
    collection.awaitActive();
    other.terminate();
    cluster.awaitTrue(
        "a claim", LIMIT, () -> write(collection, staying, Kind.SET_N_IF, 4, 2).isOk());

    other.start(LIMIT);
    collection.awaitActive();
    collection.awaitEqual();
    assertThat(collection.number(other, 1)).contains(4L);
  }

  @Test
  @Tag("long")
  void oneOfTwoPeersTakesNoCompareAndSetIfTheStoppedOneHasWritesThatItLacks() {
    var cluster = clusters.cuttable(2);
    cluster.start();
    var collection = ReplicatedCollection.createUnset(cluster);
    var staying = cluster.peer(0);
    var other = cluster.peer(1);
    cluster.awaitTrue("a write", LIMIT, () -> write(collection, other, Kind.UPSERT, 1, 0).isOk());

    cluster.network().isolateOut(staying.number());
    cluster.awaitTrue(
        "a write that one replica lacks",
        LIMIT,
        () ->
            write(collection, other, Kind.UPSERT, 2, 0).isOk()
                && other.logs("Marking the replica"));
    other.terminate();

    cluster.awaitTrue("a write", LIMIT, () -> write(collection, staying, Kind.UPSERT, 4, 0).isOk());
    assertThat(status(write(collection, staying, Kind.SET_N_IF, 5, 4))).isEqualTo(503);
  }

  private static RequestOutcome write(
      ReplicatedCollection collection, Peer peer, Kind kind, long value, long expected) {
    return new PointWrite(kind, Set.of(1L), value, expected)
        .request(collection.name(), "wait=true&timeout=2")
        .send(peer.process().url(), LIMIT);
  }

  /** Asks a peer for each kind of snapshot, and for a backup. */
  private static List<RequestOutcome> copies(ReplicatedCollection collection, Peer peer) {
    var path = "/collections/" + collection.name();
    var backup = "{\"collections\": [\"%s\"]}".formatted(collection.name());
    return List.of(
        peer.send("POST", path + "/snapshots", Optional.empty(), LIMIT),
        peer.send("POST", path + "/shards/0/snapshots", Optional.empty(), LIMIT),
        peer.send("GET", path + "/shards/0/snapshot", Optional.empty(), LIMIT),
        peer.send("POST", "/snapshots", Optional.empty(), LIMIT),
        peer.send("POST", "/backups", Optional.of(backup), LIMIT));
  }

  private static void assertCutOff(RequestOutcome outcome) {
    assertThat(status(outcome)).isEqualTo(503);
    assertThat(outcome.toString()).contains("cut off", "cluster.serve_in_minority");
  }

  private static int status(RequestOutcome outcome) {
    return outcome instanceof RequestOutcome.Responded given ? given.status() : 0;
  }
}
