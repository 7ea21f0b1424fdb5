package io.sampo.cluster.raft;

import io.sampo.cluster.control.membership.JoinDecision;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.MembershipStore;
import io.sampo.cluster.replication.VirtualProcess;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A peer of a {@link MembershipSimulation}: a disk, and a process that can crash. With an empty
 * disk, the process first asks for admission. It then runs as a {@link SimMemberProcess}.
 */
final class SimPeer {
  private static final Duration RETRY_DELAY = Duration.ofMillis(300);

  private final SimCluster cluster;
  private final PeerId id;
  private final SplittableRandom random;
  private final CrashingDisk disk = new CrashingDisk();
  private String uri;
  private @Nullable RaftStartMode identity;
  private @Nullable VirtualProcess process;
  private @Nullable SimMemberProcess member;
  private long crashNanos;
  private int writesToPowerCut = -1;

  SimPeer(SimCluster cluster, PeerId id, String uri, @Nullable RaftStartMode identity) {
    this.cluster = cluster;
    this.id = id;
    this.uri = uri;
    this.identity = identity;
    this.random = cluster.random().split();
    disk.onPowerCut(this::crash);
    disk.fateOfWrites(() ->
        writesToPowerCut >= 0 && writesToPowerCut-- == 0
            ? CrashingDisk.InjectedWriteResult.POWER_CUT
            : CrashingDisk.InjectedWriteResult.WRITTEN);
  }

  PeerId id() {
    return id;
  }

  String uri() {
    return uri;
  }

  /** Returns the member that the disk belongs to, if any. */
  Optional<MemberId> memberId() {
    return Optional.ofNullable(identity).map(RaftStartMode::self);
  }

  /** Returns the process if it runs as a member, also one that has left its cluster. */
  Optional<SimMemberProcess> member() {
    return Optional.ofNullable(member);
  }

  boolean runs() {
    return process != null;
  }

  Duration downFor() {
    return Duration.ofNanos(runs() ? 0 : cluster.time().nowNanos() - crashNanos);
  }

  void start() {
    if (runs()) {
      return;
    }
    cluster.trace().add("start", id, memberId());
    var started = cluster.newProcess();
    process = started;
    if (identity == null) {
      apply(started, request(null));
    } else {
      resume(started, identity);
    }
  }

  /** Copies the disk, and returns the action that stops the peer and restores that copy. */
  Runnable copyDisk() {
    var copy = disk.copy();
    return () -> {
      crash();
      disk.restore(copy);
    };
  }

  /** Restarts the peer, which asks to become a new member. */
  void rejoin() {
    crash();
    identity = null;
    start();
  }

  /** Restarts the peer at another URI. */
  void move(String newUri) {
    crash();
    uri = newUri;
    start();
  }

  private void resume(VirtualProcess in, RaftStartMode start) {
    var running = new SimMemberProcess(cluster, this, in, start, disk);
    member = running;
    var registered = running.state().peers().uriOf(start.self());
    if (registered.isPresent() && !registered.get().equals(uri)) {
      apply(in, request(start.self()));
    }
  }

  private JoinRequest request(@Nullable MemberId mover) {
    return new JoinRequest(
        id.value(),
        uri,
        "1",
        mover == null ? null : mover.value(),
        cluster.nextId(),
        PeerProtocolVersions.CURRENT,
        null,
        mover == null ? List.of() : null,
        false);
  }

  /** Repeats the request until it is admitted, as the restarts of a refused process would. */
  private void apply(VirtualProcess in, JoinRequest request) {
    cluster
        .callLeader(in, leader -> leader.admit(request))
        .whenComplete((reply, _) -> {
          if (reply != null && reply.decision() instanceof JoinDecision.Admit admit) {
            if (request.member() == null) {
              join(in, admit.peer().memberId(), reply);
            }
          } else {
            in.later(RETRY_DELAY, () -> apply(in, request));
          }
        });
  }

  private void join(VirtualProcess in, MemberId admitted, SimMemberProcess.JoinReply reply) {
    try (var store = disk.open()) {
      new MembershipStore(store)
          .join(admitted, reply.leader(), Lineage.of(SimCluster.ID), reply.peers());
    }
    var start = new RaftStartMode.Joiner(admitted, SimCluster.ID, reply.leader());
    identity = start;
    resume(in, start);
  }

  void crash() {
    if (process == null) {
      return;
    }
    cluster.trace().add("crash", id);
    process.end();
    process = null;
    member().ifPresent(SimMemberProcess::end);
    member = null;
    crashNanos = cluster.time().nowNanos();
    writesToPowerCut = -1;
    disk.crash(random);
  }

  /** Schedules a crash during one of the next disk writes of a member; -1 cancels it. */
  void crashInWrite(int number) {
    writesToPowerCut = member == null ? -1 : number;
  }
}
