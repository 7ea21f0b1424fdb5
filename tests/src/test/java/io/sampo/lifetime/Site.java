package io.sampo.lifetime;

import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.junit.process.Shell;
import io.sampo.peers.PartitionProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.io.function.Uncheck;

/** A cluster that starts with one peer, and is the primary or the standby of all lives. */
final class Site implements Rest, AutoCloseable {
  /** A collection whose shape changes gets a base after 60 intervals, and bases are costly. */
  private static final Duration ARCHIVE_INTERVAL = Duration.ofSeconds(2);

  /** Lives wait for each other, so a shorter time would close most replicas in each step. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  final String name;
  final Servers servers;

  /** The other site reaches this one by its only route. */
  private final PartitionProxy link = new PartitionProxy();

  final Status standbyStatus = new Status(() -> read("/standby"));
  final Status archiveStatus = new Status(() -> read("/archives/status"));

  /** Whether a step has deleted or changed files in its store, which nobody may have read yet. */
  boolean hasDamagedStore;

  private final Outages outages;
  private final AtomicInteger lives = new AtomicInteger();

  Site(Path folder, String name) {
    this.name = name;
    servers = new Servers(folder.resolve(name), 1, false, false);
    servers.set("storage.snapshots_config.archive_interval_sec", "" + ARCHIVE_INTERVAL.toSeconds());
    servers.set("storage.residency.idle_sec", "" + IDLE.toSeconds());
    outages = new Outages(servers, 1, 0); // never started: site steps restart the servers
    healLink();
  }

  /** Ends the other site's connections to this one, and refuses new ones. */
  void cutLink() {
    link.closeRoute(0, 1);
  }

  void healLink() {
    link.openRoute(0, 1, "127.0.0.1", List.of(port()));
  }

  private int port() {
    return servers.peer(0).process().httpPort();
  }

  void addRemote(Site other) {
    var url = "http://" + other.link.host(0, 1) + ":" + other.port();
    servers.set("remotes." + other.name + ".urls", url);
    servers.set("remotes." + other.name + ".api_key", Servers.KEY);
  }

  Life newLife(String prefix, Traits traits) {
    return new Life(prefix + name + lives.incrementAndGet(), traits, servers, outages);
  }

  /** Sends a request for which lives have no {@link Route}. The site must respond. */
  @Override
  public Response send(Request request) {
    return servers.peer(0).send(request).requireArrival();
  }

  /** Copies the volume of the running peer at one instant, as a snapshot of its disk does. */
  void copyVolume(Path target) {
    servers.peer(0).copyWhilePaused(servers.peer(0).storage(), target);
  }

  /** Starts the peer, which must be down, on a copy of a volume. That uses the copy up. */
  void startOn(Path copy) {
    Shell.delete(servers.peer(0).storage());
    Uncheck.run(() -> Files.move(copy, servers.peer(0).storage()));
    servers.start();
  }

  @Override
  public void close() {
    link.close();
    servers.close();
  }
}
