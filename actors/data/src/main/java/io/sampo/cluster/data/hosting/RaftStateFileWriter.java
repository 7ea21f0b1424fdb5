package io.sampo.cluster.data.hosting;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@code raft_state.json}, a copy of the Raft state for operators that the server never
 * reads. Written asynchronously, at most once per second. Thread-safe.
 */
public final class RaftStateFileWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RaftStateFileWriter.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Disk disk;
  private final Path file;
  private final PeerId self;
  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final Scheduler scheduler;
  private final Executor executor;
  private final AtomicBoolean waiting = new AtomicBoolean();

  public RaftStateFileWriter(
      Disk disk,
      Path file,
      PeerId self,
      RaftGroup group,
      ClusterStateHolder metadata,
      Scheduler scheduler,
      Executor executor) {
    this.disk = disk;
    this.file = file;
    this.self = self;
    this.group = group;
    this.metadata = metadata;
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /** Starts rewriting the file whenever the Raft status or the metadata changes. */
  public void follow() {
    group.listen(_ -> refresh());
    metadata.listen(_ -> refresh());
    refresh();
  }

  private void refresh() {
    if (waiting.compareAndSet(false, true)) {
      scheduler.later(PAUSE, executor, this::write);
    }
  }

  private void write() {
    waiting.set(false);
    try {
      disk.replaceWithoutSync(file, JsonMappers.bytes(JsonMappers.PLAIN.writer(), content()));
    } catch (StorageException e) {
      LOG.warn("Cannot write {}: {}", file, e.failure().describe());
    }
  }

  /** Builds {@code raft_state.json} with the same fields and order as Qdrant. */
  private ObjectNode content() {
    var view = group.view();
    var state = metadata.state();
    var learners = new HashSet<>(view.members());
    learners.removeAll(view.voters());
    var all = JsonMappers.PLAIN.createObjectNode();
    var raft = all.putObject("state");
    raft.putObject("hard_state").put("term", view.term()).put("commit", view.commit());
    raft.putObject("conf_state")
        .putPOJO("voters", peers(view.voters()))
        .putPOJO("learners", peers(learners));
    all.put("applied", view.applied());
    var addresses = all.putObject("peer_address_by_id");
    var versions = all.putObject("peer_metadata_by_id");
    for (var peer : state.peers().known().entrySet()) {
      addresses.put(peer.getKey().toString(), peer.getValue().uri() + "/");
      versions.putObject(peer.getKey().toString()).put("version", peer.getValue().version());
    }
    if (!state.catalog().keys().isEmpty()) {
      all.putPOJO("cluster_metadata", state.catalog().keys());
    }
    return all.put("this_peer_id", self.value());
  }

  private static List<Long> peers(Collection<MemberId> members) {
    return members.stream().sorted().map(member -> member.peer().value()).toList();
  }
}
