package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A cluster that starts with one peer, and is the primary or the standby of all lives. */
final class Site implements AutoCloseable {
  /** A collection whose shape changes gets a base after 60 intervals, and bases are costly. */
  private static final Duration ARCHIVE_INTERVAL = Duration.ofSeconds(2);

  /** Lives wait for each other, so a shorter time would close most replicas in each step. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  private static final Duration RESPONSE_LIMIT = Waits.LIMIT.plusMinutes(2);

  final String name;
  final Servers servers;

  /** The way by which the other site reaches this one. */
  final Relay link;

  final Status standbyStatus = new Status(() -> call("GET", "/standby"));
  final Status archiveStatus = new Status(() -> call("GET", "/archives/status"));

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
    link = new Relay(servers.url(0).getPort());
  }

  void addRemote(Site other) {
    servers.set("remotes." + other.name + ".urls", other.link.url());
    servers.set("remotes." + other.name + ".api_key", Tokens.KEY);
  }

  Life newLife(String prefix, Traits traits) {
    return new Life(prefix + name + lives.incrementAndGet(), traits, servers, outages);
  }

  /** Sends a request for which lives have no {@link Route}. */
  RequestOutcome.Responded send(String method, String path, Object... members) {
    var body = Optional.of(Json.object(members).toString()).filter(_ -> members.length > 0);
    var headers = Map.of(Tokens.HEADER, Tokens.KEY);
    var outcome = RequestOutcome.to(servers.url(0), method, path, headers, body, RESPONSE_LIMIT);
    if (outcome instanceof RequestOutcome.Responded response) {
      return response;
    }
    throw new Violation("a site did not respond", outcome + " for " + path + " on " + name);
  }

  /** Sends a request that must succeed, and returns its result. */
  JsonNode call(String method, String path, Object... members) {
    var response = send(method, path, members);
    if (!response.isOk()) {
      throw new Violation(method + " got " + response.status(), response.text() + " for " + path);
    }
    return response.result();
  }

  /** Copies the volume of the running peer at one instant, as a snapshot of its disk does. */
  void copyVolume(Path target) {
    servers.whilePaused(0, () -> copy(volume(), target));
  }

  /** Unlike {@link Files#copy}, it keeps the holes of the WALs, which add up to gigabytes. */
  private static void copy(Path source, Path target) {
    try {
      var command = new ProcessBuilder("cp", "-R", source.toString(), target.toString());
      if (command.inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException("cannot copy " + source);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Waits.interrupted(e);
    }
  }

  /** Starts the peer, which must be down, on a copy of a volume. That uses the copy up. */
  void startOn(Path copy) {
    LocalCluster.delete(volume());
    try {
      Files.move(copy, volume());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    servers.start();
  }

  private Path volume() {
    return servers.folder(0).resolve("storage");
  }

  @Override
  public void close() {
    link.close();
    servers.close();
  }
}
