package io.sampo.fault.operator;

import io.sampo.harness.Violation;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The advice with which a start can be refused, and how an operator follows each. */
enum Refusal {
  ENABLE_CLUSTER("Set cluster\\.enabled to true") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      machine.enableCluster(true);
      scene.start(machine);
    }
  },
  STOP_TWIN("Stop that process first") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      var twin =
          find(
              scene,
              other -> other != machine && other.isRunning() && other.id().equals(machine.id()),
              advice);
      if (scene.clients().isWriting()) {
        // The twin has writes that this volume lacks, so the mistake is the newcomer.
        scene.deployment().discard(machine);
        return;
      }
      scene.stop(twin);
      scene.deployment().discard(twin);
      machine.bootstrapFrom(scene.anyOther(machine));
      scene.start(machine);
    }
  },
  GIVE_UP_SHARDS("give up those shards with DELETE (/cluster/peer/\\d+\\?force=true)") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      scene.deployment().delete(advice.group(1));
      scene.start(machine);
    }
  },
  REINIT_ELSEWHERE("Run --reinit on the peer at (http://[\\w.-]+:\\d+)") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      reinitFrom(scene, find(scene, other -> other.peer.uri().equals(advice.group(1)), advice));
    }
  },
  REINIT_HERE("Start this peer with --reinit and without --bootstrap") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      if (scene.dice().oneIn(3)) {
        scene.checks().forfeitMetadata();
        machine.set(StartFlag.DISCARD_METADATA);
        scene.start(machine);
      } else {
        reinitFrom(scene, machine);
      }
    }
  },
  GIVE_UP_CHANGES("start with --reinit --bootstrap (http://[\\w.-]+:\\d+) --discard-metadata") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      scene.checks().forfeitMetadata();
      machine.bootstrapFrom(find(scene, other -> other.peer.uri().equals(advice.group(1)), advice));
      machine.set(StartFlag.REINIT);
      machine.set(StartFlag.DISCARD_METADATA);
      scene.start(machine);
    }
  },
  DROP_REINIT("Start it without --reinit") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      machine.unset(StartFlag.REINIT);
      scene.start(machine);
    }
  },
  CHECK_BOOTSTRAP("Check --bootstrap") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      var serving = scene.deployment().serving();
      if (!serving.isEmpty()) {
        machine.bootstrapFrom(scene.dice().pick(serving));
      }
      scene.start(machine);
    }
  },
  START_SOURCE("Start peer (\\d+) first\\. If that has lost its volume, send DELETE (\\S+)") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      if (scene.deployment().withId(Long.parseLong(advice.group(1))).isEmpty()) {
        scene.deployment().delete(advice.group(2));
      }
      StatusAdvice.startStopped(scene);
    }
  },
  DROP_BOOTSTRAP("Start it without --bootstrap") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      machine.unset(StartFlag.BOOTSTRAP);
      scene.start(machine);
    }
  },
  /** The snapshot is older than the points, so the operator takes it out of the script. */
  KEEP_COLLECTION("Use --force-snapshot to overwrite it") {
    @Override
    void follow(Scene scene, Machine machine, MatchResult advice) {
      machine.unset(StartFlag.SNAPSHOT);
      machine.unset(StartFlag.STORAGE_SNAPSHOT);
      scene.start(machine);
    }
  };

  private final Pattern pattern;

  Refusal(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  abstract void follow(Scene scene, Machine machine, MatchResult advice);

  /** Checks how a machine has exited, and does what the end of its log says. */
  static void follow(Scene scene, Machine machine) {
    var words = machine.lastWords();
    int code = machine.peer.process().awaitExit();
    machine.stop(false);
    for (var refusal : values()) {
      var advice = refusal.pattern.matcher(words);
      if (code != 0 && advice.find()) {
        scene.journal().note("%s refuses: %s", machine, advice.group());
        // A snapshot is restored into a running node, which has opened its replicas by then.
        if (refusal != KEEP_COLLECTION && !machine.hasReplicaFilesOfItsStart()) {
          throw new Violation(Breach.BAD_REFUSAL, machine + " changed its replicas:\n" + words);
        }
        refusal.follow(scene, machine, advice);
        return;
      }
    }
    throw new Violation(
        Breach.BAD_REFUSAL,
        "%s exited with %d, and without known advice:%n%s".formatted(machine, code, words));
  }

  /** Restarts one survivor with {@code --reinit}, and then the others to join it. */
  static void reinitFrom(Scene scene, Machine first) {
    first.unset(StartFlag.BOOTSTRAP);
    first.set(StartFlag.REINIT);
    scene.restart(first);
    for (var other : first.hasExited() ? List.<Machine>of() : scene.deployment().others(first)) {
      // Without the flag, a survivor follows by itself.
      if (!scene.dice().oneIn(3)) {
        other.set(StartFlag.REINIT);
      } else {
        other.unset(StartFlag.REINIT);
      }
      other.bootstrapFrom(first);
      scene.restart(other);
    }
  }

  private static Machine find(Scene scene, Predicate<Machine> meant, MatchResult advice) {
    return scene.deployment().machines().stream()
        .filter(meant)
        .findFirst()
        .orElseThrow(() -> new Violation(Breach.BAD_REFUSAL, "no such peer: " + advice.group()));
  }
}
