package io.sampo.cluster.raft;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A simulated Raft member: a persistent disk and a process that can crash and restart. */
final class SimMember {
  private static final long MICRO = 1_000;

  private final MemberId id;
  private final RaftStartMode start;
  private final RaftSettings settings;
  private final Set<MicroRaftWorkaroundFlag> guards;
  private final Random random;
  private final EventScheduler scheduler;
  private final SimNetwork network;
  private final AppliedHistory history;
  private final Trace trace;
  private final CrashingDisk disk = new CrashingDisk();
  private SimThread thread;
  private @Nullable MicroRaftGroup group;
  private @Nullable RecordingStateMachine register;
  private final List<MicroRaftGroup> all = new ArrayList<>();
  private long writeDelayNanos;
  private long failingUntilNanos;
  private int writesToPowerCut = -1;
  private int highestTerm;

  SimMember(
      RaftStartMode start,
      RaftSettings settings,
      Set<MicroRaftWorkaroundFlag> guards,
      long seed,
      EventScheduler scheduler,
      SimNetwork network,
      AppliedHistory history,
      Trace trace) {
    this.id = start.self();
    this.start = start;
    this.settings = settings;
    this.guards = guards;
    this.random = new Random(seed);
    this.scheduler = scheduler;
    this.network = network;
    this.history = history;
    this.trace = trace;
    this.thread = new SimThread(scheduler);
    disk.fateOfWrites(this::fateOfWrite);
    disk.onPowerCut(this::crash);
    if (!guards.contains(MicroRaftWorkaroundFlag.FAIL_STOP)) {
      disk.forgive();
    }
  }

  MemberId id() {
    return id;
  }

  CrashingDisk disk() {
    return disk;
  }

  private CrashingDisk.InjectedWriteResult fateOfWrite() {
    thread.busy(writeDelayNanos + random.nextLong(50 * MICRO, 3_000 * MICRO));
    if (writesToPowerCut >= 0 && writesToPowerCut-- == 0) {
      return CrashingDisk.InjectedWriteResult.POWER_CUT;
    }
    return scheduler.nowNanos() < failingUntilNanos
        ? CrashingDisk.InjectedWriteResult.FAILED
        : CrashingDisk.InjectedWriteResult.WRITTEN;
  }

  boolean runs() {
    return group != null;
  }

  /** Returns the member's Raft group. The member must be running. */
  MicroRaftGroup group() {
    var running = group;
    if (running == null) {
      throw new IllegalStateException(id + " does not run");
    }
    return running;
  }

  /** Returns how often a workaround was needed in all runs of this member. */
  long hits(MicroRaftWorkaroundFlag flag) {
    return all.stream().mapToLong(run -> run.workarounds().hits(flag)).sum();
  }

  RecordingStateMachine register() {
    var current = register;
    if (current == null) {
      throw new IllegalStateException(id + " has no state");
    }
    return current;
  }

  boolean hasState() {
    return register != null;
  }

  void start() {
    if (group != null) {
      return;
    }
    trace.add("start", id);
    thread = new SimThread(scheduler);
    var own = thread;
    var running =
        MicroRaftGroup.start(
            start,
            settings,
            new RaftGroupDependencies(
                disk::open,
                store -> {
                  var opened = new RecordingStateMachine(store);
                  register = opened;
                  history.holds(id, opened.applied(), opened.entries());
                  return new HistoryRecorder(opened);
                },
                new Link(own),
                own,
                new Random(random.nextLong()),
                own::nanoTime,
                TestInstruments.UNREAD),
            guards);
    running.listen(view -> {
      trace.add("view", id, view.role(), view.term(), view.commit());
      checkTerm(view.term());
      if (view.leads()) {
        history.leads(view.term(), id);
        if (!view.votes() && view.members().contains(id)) {
          history.violated("OnlyVotersLead: learner %s in term %d".formatted(id, view.term()));
        }
      }
    });
    group = running;
    all.add(running);
  }

  /** A member that forgets a term could vote twice in it. The term is 0 until the store is open. */
  private void checkTerm(int term) {
    if (term > 0 && term < highestTerm) {
      history.violated("TermsOnlyGrow: %s is in term %d after %d".formatted(id, term, highestTerm));
    }
    highestTerm = Math.max(highestTerm, term);
  }

  /** Restarts the member from an old copy of its disk. */
  void rollBack(Map<byte[], byte[]> copy) {
    restore(copy);
    start();
  }

  /** Stops the member, and replaces its disk by an old copy. */
  void restore(Map<byte[], byte[]> copy) {
    crash();
    disk.restore(copy);
    highestTerm = 0;
  }

  /** Crashes the process. Writes that were not fsynced may be lost. */
  void crash() {
    if (group == null) {
      return;
    }
    trace.add("crash", id);
    thread.end();
    group = null;
    register = null;
    writesToPowerCut = -1;
    disk.crash(random);
  }

  /** Schedules a crash during one of the next disk writes, selected by {@code number}. */
  void crashInWrite(int number) {
    writesToPowerCut = number;
  }

  void delayWrites(long nanos) {
    writeDelayNanos = nanos;
  }

  void failWritesUntil(long nanos) {
    failingUntilNanos = nanos;
  }

  void pause(long nanos) {
    thread.busy(nanos);
  }

  void receive(byte[] message) {
    if (group != null) {
      group.receive(message);
    }
  }

  /** The Raft transport for one run of the member. */
  private final class Link implements RaftTransport {
    private final SimThread of;

    Link(SimThread of) {
      this.of = of;
    }

    @Override
    public void send(MemberId to, byte[] message) {
      if (!of.ended()) {
        network.send(of.nanoTime(), id, to, message);
      }
    }

    @Override
    public boolean isReachable(MemberId member) {
      return true;
    }
  }

  /** A state machine wrapper that records applied operations in the history. */
  private final class HistoryRecorder implements RaftStateMachine {
    private final RecordingStateMachine state;

    HistoryRecorder(RecordingStateMachine state) {
      this.state = state;
    }

    @Override
    public Object apply(long index, byte[] operation) {
      var text = new String(operation, StandardCharsets.UTF_8);
      trace.add("apply", id, index, text);
      // Record first: even a failed write may be present after a restart.
      history.applied(id, Math.min(state.applied(), index - 1), index, text);
      return state.apply(index, operation);
    }

    @Override
    public long applied() {
      return state.applied();
    }

    @Override
    public List<byte[]> snapshot() {
      return state.snapshot();
    }

    @Override
    public void install(long index, List<byte[]> chunks) {
      state.install(index, chunks);
      trace.add("install", id, index);
      history.holds(id, state.applied(), state.entries());
    }
  }
}
