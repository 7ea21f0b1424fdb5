package io.sampo.fault.operator;

import io.sampo.harness.Violation;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The advice with which a start can be refused, and how an operator follows each. */
enum Refusal {
  ENABLE_CLUSTER("Set cluster\\.enabled to true"),
  STOP_TWIN("Stop that process first"),
  GIVE_UP_SHARDS("give up those shards with DELETE (/cluster/peer/\\d+\\?force=true)"),
  REINIT_ELSEWHERE("Run --reinit on the peer at (http://[\\w.-]+:\\d+)"),
  REINIT_HERE("Start this peer with --reinit and without --bootstrap"),
  GIVE_UP_CHANGES("start with --reinit --bootstrap (http://[\\w.-]+:\\d+) --discard-metadata"),
  DROP_REINIT("Start it without --reinit"),
  CHECK_BOOTSTRAP("Check --bootstrap"),
  START_SOURCE("Start peer (\\d+) first\\. If that has lost its volume, send DELETE (\\S+)"),
  DROP_BOOTSTRAP("Start it without --bootstrap"),
  /** The snapshot is older than the points, so the operator takes it out of the script. */
  KEEP_COLLECTION("Use --force-snapshot to overwrite it");

  private final Pattern pattern;

  Refusal(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  private void follow(Scene scene, Machine machine, MatchResult advice) {
    var deployment = scene.deployment();
    Predicate<Machine> isNamed = other -> other.peer.uri().equals(advice.group(1));
    switch (this) {
      case ENABLE_CLUSTER -> machine.enableCluster(true);
      case STOP_TWIN -> {
        Predicate<Machine> isTwin =
            other -> other != machine && other.isRunning() && other.id().equals(machine.id());
        var twin = find(scene, isTwin, advice);
        if (scene.clients().isWriting()) {
          // The twin has writes that this volume lacks, so the mistake is the newcomer.
          deployment.discard(machine);
          return;
        }
        scene.stop(twin);
        deployment.discard(twin);
        machine.bootstrapFrom(scene.anyOther(machine));
      }
      case GIVE_UP_SHARDS -> deployment.delete(advice.group(1));
      case REINIT_ELSEWHERE -> {
        reinitFrom(scene, find(scene, isNamed, advice));
        return;
      }
      case REINIT_HERE -> {
        if (!scene.dice().oneIn(3)) {
          reinitFrom(scene, machine);
          return;
        }
        scene.checks().forfeitMetadataExcept(Set.of());
        machine.set(StartFlag.DISCARD_METADATA);
      }
      case GIVE_UP_CHANGES -> {
        scene.checks().forfeitMetadataExcept(Set.of());
        machine.bootstrapFrom(find(scene, isNamed, advice));
        machine.set(StartFlag.REINIT);
        machine.set(StartFlag.DISCARD_METADATA);
      }
      case DROP_REINIT -> machine.unset(StartFlag.REINIT);
      case CHECK_BOOTSTRAP -> {
        var serving = deployment.serving();
        if (!serving.isEmpty()) {
          machine.bootstrapFrom(scene.dice().pick(serving));
        }
      }
      case START_SOURCE -> {
        if (deployment.withId(Long.parseLong(advice.group(1))).isEmpty()) {
          deployment.delete(advice.group(2));
        }
        StatusAdvice.startStopped(scene);
        return;
      }
      case DROP_BOOTSTRAP -> machine.unset(StartFlag.BOOTSTRAP);
      case KEEP_COLLECTION ->
          List.of(StartFlag.SNAPSHOT, StartFlag.STORAGE_SNAPSHOT).forEach(machine::unset);
    }
    scene.start(machine);
  }

  /** Checks how a machine has exited, and does what the end of its log says. */
  static void follow(Scene scene, Machine machine) {
    var words = machine.lastWords();
    int code = machine.peer.process().awaitExit();
    machine.stop(false);
    for (var refusal : values()) {
      var advice = refusal.pattern.matcher(words);
      if (code != 0 && advice.find()) {
        scene.deployment().note("%s refuses: %s", machine, advice.group());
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
