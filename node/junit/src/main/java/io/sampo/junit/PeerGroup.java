package io.sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.junit.process.ServerProcess;
import io.sampo.junit.process.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;

/** The processes of one node or cluster, with their ports and their temporary folder. */
final class PeerGroup implements AutoCloseable {
  /** Deleting this key changes nothing, but succeeds only if the peer reaches the coordinator. */
  private static final String UNUSED_KEY = "/cluster/metadata/keys/sampo-junit?wait=true";

  private final Path folder;
  private final Process guard;
  private final PortReservations ports = new PortReservations();
  private final List<PeerProcess> peers = new ArrayList<>();
  private final List<SampoPeer> handles = new ArrayList<>();

  private PeerGroup(Path folder) {
    this.folder = folder;
    // The servers are killed at the same moment, and may create a last file.
    this.guard = Shell.atExit("rm -rf \"$1\"; sleep 1; rm -rf \"$1\"", folder);
  }

  /** Starts the servers and waits until they serve. If that fails, nothing is left behind. */
  static PeerGroup start(ServerOptions options) {
    Installation.launcher(); // fails first on a system without a shell
    try {
      var group = new PeerGroup(Files.createTempDirectory("sampo-junit").toAbsolutePath());
      try {
        for (int number = 0; number < options.peers(); number++) {
          var own = Files.createDirectory(group.folder.resolve("peer-" + number));
          group.peers.add(new PeerProcess(own, group.ports, options, group.peers));
          group.handles.add(new SampoPeer(group, group.peers.get(number)));
        }
        group.heal();
        return group;
      } catch (IOException | RuntimeException e) {
        group.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<SampoPeer> handles() {
    return List.copyOf(handles);
  }

  /** Starts or resumes every peer, and waits until the cluster can lose any one of them. */
  private void heal() {
    for (var peer : peers) {
      if (!peer.isAlive()) {
        peer.launch();
      } else if (!peer.isRunning()) {
        peer.resume();
      }
    }
    peers.forEach(PeerProcess::awaitReady);
    awaitCluster();
  }

  /** Waits for a peer that was started or resumed. Without a majority, it cannot become ready. */
  void awaitReturn(PeerProcess peer) {
    if (hasMajority()) {
      peer.awaitReady();
      awaitCluster();
    } else {
      peer.awaitProbe("/livez", ServerProcess.LIMIT);
    }
  }

  private void awaitCluster() {
    if (peers.size() > 1) {
      leader();
      for (var peer : running()) {
        retry("reach its coordinator", () -> peer.call("DELETE", UNUSED_KEY));
        peer.awaitReady();
      }
    }
  }

  private List<PeerProcess> running() {
    return peers.stream().filter(PeerProcess::isRunning).toList();
  }

  private boolean hasMajority() {
    return running().size() > peers.size() / 2;
  }

  /** Waits until all running peers vote and follow one of them, and returns that peer. */
  SampoPeer leader() {
    if (!hasMajority()) {
      throw new IllegalStateException("There is no leader while half of the peers are down");
    }
    return peers.size() == 1 ? handles.get(0) : retry("agree on a leader", this::agreedLeader);
  }

  private SampoPeer agreedLeader() throws IOException {
    var followed = new HashSet<String>();
    var leading = new ArrayList<PeerProcess>();
    for (var peer : running()) {
      var view = peer.call("GET", "/cluster");
      if (!RawJson.first(view, "is_voter").equals("true")) {
        throw new IOException(peer.url() + " does not vote");
      }
      followed.add(RawJson.first(view, "leader"));
      if (RawJson.first(view, "leader").equals(RawJson.first(view, "peer_id"))) {
        leading.add(peer);
      }
    }
    if (followed.size() != 1 || leading.size() != 1) {
      throw new IOException("the peers follow " + followed);
    }
    return handles.get(peers.indexOf(leading.get(0)));
  }

  /** Heals the group, and deletes what tests have stored. Aliases go with their collections. */
  void reset() {
    heal();
    boolean hadSchedules = deleteEach("/backups/schedules", "name");
    deleteEach("/collections", "name");
    if (hadSchedules || peers.stream().anyMatch(peer -> Files.exists(peer.snapshots()))) {
      deleteSnapshots();
    }
    if (peers.size() > 1) {
      deleteEach("/cluster/metadata/keys", "result");
    }
  }

  /**
   * Deletes all snapshots, backups and archives. The servers are down meanwhile, because a
   * schedule, an archive or a request with {@code wait=false} may still be creating one, and the
   * API can neither show nor end that work.
   */
  private void deleteSnapshots() {
    peers.forEach(PeerProcess::close);
    peers.forEach(peer -> Shell.delete(peer.snapshots()));
    heal();
    deleteEach("/collections", "name"); // a restore may have created one at the last moment
  }

  /** Deletes what any peer lists under the path, and returns true if there was something. */
  private boolean deleteEach(String path, String field) {
    var found = new HashSet<String>();
    for (var peer : peers) {
      retry(
          "reset",
          () -> {
            for (var name : RawJson.strings(peer.call("GET", path), field)) {
              found.add(name);
              var segment = URLEncoder.encode(name, UTF_8).replace("+", "%20");
              peer.call("DELETE", path + "/" + segment + "?wait=true");
            }
            return peer;
          });
    }
    return !found.isEmpty();
  }

  /** Repeats a step until it no longer throws. */
  private <T> T retry(String goal, Callable<T> step) {
    long deadline = System.nanoTime() + ServerProcess.LIMIT.toNanos();
    while (true) {
      try {
        return step.call();
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0) {
          var message = new StringBuilder("Sampo failed to " + goal + ": " + e);
          peers.forEach(peer -> message.append("\nLog of " + peer.url() + ":\n" + peer.output()));
          throw new IllegalStateException(message.toString(), e);
        }
        ServerProcess.sleep();
      }
    }
  }

  @Override
  public void close() {
    peers.forEach(PeerProcess::close);
    ports.close();
    Shell.delete(folder);
    guard.destroyForcibly();
  }
}
