package io.sampo.storage.shard;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps of one request on one peer. Every point request has one, so a step costs only a
 * small object and two clock reads. Thread-safe.
 */
public final class ProfileRecorder {
  /** Bounds the heap of a profile, about 50 KB, which no reservation covers. */
  private static final int MAX_BASIC_STEPS = 256;

  /** The same bound for a request that is explained or traced. */
  private static final int MAX_DETAILED_STEPS = 2_000;

  private static final int MAX_ADVICE = 20;

  private final PeerId peer;
  private final ProfileStep.Level level;
  private final Node root;
  private final List<Supplier<List<Profile.Advice>>> advisors = new ArrayList<>();

  // The recorder's lock guards these fields, and those of all nodes.
  private int stepsLeft;
  private boolean truncated;

  /** Starts the root step. */
  public ProfileRecorder(String name, PeerId peer, ProfileStep.Level level) {
    this.peer = peer;
    this.level = level;
    stepsLeft = (level == ProfileStep.Level.BASIC ? MAX_BASIC_STEPS : MAX_DETAILED_STEPS) - 1;
    root = new Node(name, System.nanoTime());
  }

  public ProfileStep root() {
    return root;
  }

  /** Returns what has been recorded. The root lasts until now, even if it has ended. */
  public synchronized Profile snapshot() {
    var advice =
        advisors.stream().flatMap(source -> source.get().stream()).distinct().limit(MAX_ADVICE);
    return new Profile(root.snapshot(System.nanoTime()), advice.toList(), truncated);
  }

  private static String errorType(Throwable failure) {
    var cause = Futures.cause(failure);
    Object error = cause instanceof RejectedException rejected ? rejected.rejection() : cause;
    return error.getClass().getSimpleName();
  }

  /** A detail of a step, and the one that was set before it. */
  private record Fact(ProfileDetail detail, Object value, @Nullable Fact earlier) {}

  private final class Node implements ProfileStep {
    private final String name;
    private final long startNanos;
    private long durationNanos = -1;
    private long pausedNanos;
    private @Nullable Fact facts;
    private @Nullable Node lastChild;
    private @Nullable Node previousSibling;
    private Profile.@Nullable Step remote;

    Node(String name, long startNanos) {
      this.name = name;
      this.startNanos = startNanos;
    }

    @Override
    public boolean isRecorded() {
      return true;
    }

    @Override
    public Level level() {
      return level;
    }

    @Override
    public boolean wantsDetails() {
      return level != Level.BASIC || System.nanoTime() - startNanos >= DETAIL_NANOS;
    }

    @Override
    public ProfileStep begin(String child) {
      return append(new Node(child, System.nanoTime()));
    }

    @Override
    public ProfileStep add(String child, long fromNanos, long toNanos) {
      var node = new Node(child, fromNanos);
      node.durationNanos = toNanos - fromNanos;
      return append(node);
    }

    private ProfileStep append(Node child) {
      synchronized (ProfileRecorder.this) {
        if (stepsLeft == 0) {
          truncated = true;
          return NONE;
        }
        stepsLeft--;
        child.previousSibling = lastChild;
        lastChild = child;
        return child;
      }
    }

    @Override
    public ProfileStep put(ProfileDetail detail, Object value) {
      synchronized (ProfileRecorder.this) {
        facts = new Fact(detail, value, facts);
      }
      return this;
    }

    @Override
    public void dequeue() {
      set(ProfileDetail.QUEUE_NANOS, System.nanoTime() - startNanos);
    }

    @Override
    public void addWait(long nanos) {
      synchronized (ProfileRecorder.this) {
        pausedNanos += nanos;
      }
    }

    @Override
    public void end(@Nullable Throwable failure) {
      if (failure != null) {
        put(ProfileDetail.ERROR, errorType(failure));
      }
      long nanos = System.nanoTime() - startNanos;
      synchronized (ProfileRecorder.this) {
        durationNanos = nanos;
      }
    }

    @Override
    public void attach(Profile profile) {
      synchronized (ProfileRecorder.this) {
        if (stepsLeft == 0) {
          truncated = true;
          return;
        }
        var fitting = profile.truncate(stepsLeft);
        truncated |= fitting.truncated();
        stepsLeft -= fitting.root().all().size();
        // Clocks are not compared: the way there is assumed to take as long as the way back.
        long oneWayNanos = Math.max(0, durationNanos - fitting.root().durationNanos()) / 2;
        remote = fitting.root().shift(startNanos - root.startNanos + oneWayNanos);
      }
    }

    @Override
    public void advise(Supplier<List<Profile.Advice>> source) {
      synchronized (ProfileRecorder.this) {
        advisors.add(source);
      }
    }

    private Profile.Step snapshot(long nowNanos) {
      var details = new EnumMap<ProfileDetail, Object>(ProfileDetail.class);
      for (var fact = facts; fact != null; fact = fact.earlier()) {
        details.putIfAbsent(fact.detail(), fact.value());
      }
      if (pausedNanos > 0) {
        details.merge(
            ProfileDetail.QUEUE_NANOS, pausedNanos, (one, other) -> (Long) one + (Long) other);
      }
      var steps = new ArrayList<Profile.Step>();
      for (var child = lastChild; child != null; child = child.previousSibling) {
        steps.add(child.snapshot(nowNanos));
      }
      if (remote != null) {
        steps.add(remote);
      }
      boolean isRoot = equals(root);
      if (durationNanos < 0 && !isRoot) {
        details.put(ProfileDetail.UNFINISHED, true);
      }
      long nanos = durationNanos < 0 || isRoot ? nowNanos - startNanos : durationNanos;
      return new Profile.Step(
          name, peer, startNanos - root.startNanos, nanos, details, steps.reversed());
    }
  }
}
