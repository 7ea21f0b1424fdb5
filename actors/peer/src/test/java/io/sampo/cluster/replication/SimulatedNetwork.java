package io.sampo.cluster.replication;

import io.sampo.cluster.raft.EventScheduler;
import io.sampo.storage.model.PeerId;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A simulated network that delays, reorders and drops requests and responses. A caller's request
 * fails when the target peer is down or silent.
 */
final class SimulatedNetwork {
  private static final long MILLI = 1_000_000;
  private static final long LOOK = 100 * MILLI;

  /** The failure detector's heartbeat timeout. */
  private static final long SILENCE = 700 * MILLI;

  private record DirectedLink(PeerId from, PeerId to) {}

  private final EventScheduler time;
  private final SplittableRandom random;
  private final Set<DirectedLink> cut = new HashSet<>();

  /** Requests that a partition holds back. TCP delivers them after it, however late. */
  private final List<Runnable> held = new ArrayList<>();

  private int lostInThousand;
  private boolean isSteady;
  private long wholeSinceNanos;

  SimulatedNetwork(EventScheduler time, SplittableRandom random) {
    this.time = time;
    this.random = random;
  }

  void lose(int inThousand) {
    lostInThousand = inThousand;
    wholeSinceNanos = time.nowNanos();
  }

  /** Ends the long delays, which otherwise hit one message in twenty. */
  void steady() {
    isSteady = true;
  }

  void cut(PeerId from, PeerId to) {
    cut.add(new DirectedLink(from, to));
  }

  void heal() {
    cut.clear();
    held.forEach(request -> time.after(travel(), request));
    held.clear();
    wholeSinceNanos = time.nowNanos();
  }

  /** Returns true if there has been no partition or message loss for the last {@code nanos}. */
  boolean isWholeFor(long nanos) {
    return cut.isEmpty()
        && lostInThousand == 0
        && (wholeSinceNanos == 0 || time.nowNanos() - wholeSinceNanos >= nanos);
  }

  boolean connects(PeerId from, PeerId to) {
    return !cut.contains(new DirectedLink(from, to)) && !cut.contains(new DirectedLink(to, from));
  }

  long travel() {
    return !isSteady && random.nextInt(20) == 0
        ? random.nextLong(300 * MILLI)
        : random.nextLong(MILLI / 10, 4 * MILLI);
  }

  private boolean arrives(PeerId from, PeerId to) {
    return !cut.contains(new DirectedLink(from, to)) && random.nextInt(1000) >= lostInThousand;
  }

  /** Sends a one-way message. */
  void send(SimulatedPeer from, SimulatedPeer to, Runnable arrival) {
    if (arrives(from.id(), to.id())) {
      var process = to.process();
      time.after(travel(), () -> process.run(arrival));
    }
  }

  /** Sends a request that runs {@code work} on the target peer, and returns its responses. */
  <T> List<CompletableFuture<T>> ask(
      SimulatedPeer from,
      SimulatedPeer to,
      int responses,
      Function<SimulatedPeer, List<CompletionStage<T>>> work,
      long limitNanos) {
    return ask(from, to, responses, work, limitNanos, 0, false);
  }

  /** Sends a request that outlasts a silence of the target peer of up to {@code silenceNanos}. */
  <T> List<CompletableFuture<T>> ask(
      SimulatedPeer from,
      SimulatedPeer to,
      int responses,
      Function<SimulatedPeer, List<CompletionStage<T>>> work,
      long limitNanos,
      long silenceNanos,
      boolean needsDisk) {
    var call =
        new Call<T>(from.process(), to, responses, Math.max(SILENCE, silenceNanos), needsDisk);
    if (from == to) {
      from.process().execute(() -> call.respond(work, 0, true));
    } else if (!to.runs() && connects(from.id(), to.id()) && random.nextBoolean()) {
      // Otherwise the request is written to a connection whose end is not yet known.
      time.after(travel(), () -> call.fail(new ConnectException("connection refused")));
    } else if (!arrives(from.id(), to.id())) {
      call.broken = true;
      if (cut.contains(new DirectedLink(from.id(), to.id())) && random.nextBoolean()) {
        held.add(() -> {
          if (call.asker.runs()) {
            call.at.run(() -> call.respond(work, 0, false));
          }
        });
      }
    } else {
      time.after(
          travel(),
          () -> call.at.run(() -> call.respond(work, travel(), arrives(to.id(), from.id()))));
    }
    call.watch(from, time.nowNanos(), time.nowNanos() + limitNanos);
    return call.responses;
  }

  /** An in-flight request. */
  private final class Call<T> {
    final List<CompletableFuture<T>> responses = new ArrayList<>();
    final VirtualProcess asker;
    final SimulatedPeer to;
    final VirtualProcess at;
    final long silenceNanos;
    final boolean needsDisk;
    boolean broken;

    Call(VirtualProcess asker, SimulatedPeer to, int count, long silenceNanos, boolean needsDisk) {
      this.needsDisk = needsDisk;
      this.asker = asker;
      this.to = to;
      this.at = to.process();
      this.silenceNanos = silenceNanos;
      for (int i = 0; i < count; i++) {
        responses.add(new CompletableFuture<>());
      }
    }

    void respond(
        Function<SimulatedPeer, List<CompletionStage<T>>> work, long back, boolean comesBack) {
      var stages = work.apply(to);
      for (int i = 0; i < stages.size(); i++) {
        var response = responses.get(i);
        stages
            .get(i)
            .whenComplete((result, failure) -> {
              if (!at.runs()) {
                return;
              }
              if (!comesBack) {
                broken = true;
                return;
              }
              time.after(
                  back,
                  () ->
                      asker.run(() -> {
                        if (failure == null) {
                          response.complete(result);
                        } else {
                          response.completeExceptionally(failure);
                        }
                      }));
            });
      }
    }

    void watch(SimulatedPeer from, long heardNanos, long untilNanos) {
      time.after(
          LOOK,
          () -> {
            if (!asker.runs() || responses.stream().allMatch(CompletableFuture::isDone)) {
              return;
            }
            long now = time.nowNanos();
            boolean heard = !broken && !at.isPaused() && connects(from.id(), to.id());
            long last = heard ? now : heardNanos;
            if (!at.runs()
                || now - last
                    >= (broken && connects(from.id(), to.id()) ? SILENCE : silenceNanos)) {
              fail(new TimeoutException("the connection to peer " + to.id() + " is broken"));
            } else if (needsDisk && from.life().view.givesUpOn(to.id())) {
              fail(new TimeoutException("the disk of peer " + to.id() + " hangs"));
            } else if (now >= untilNanos) {
              fail(new TimeoutException("peer " + to.id() + " does not answer in time"));
            } else {
              watch(from, last, untilNanos);
            }
          });
    }

    void fail(Exception cause) {
      asker.run(() -> responses.forEach(response -> response.completeExceptionally(cause)));
    }
  }
}
