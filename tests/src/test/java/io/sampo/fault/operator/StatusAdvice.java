package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Layout;
import io.sampo.harness.Program;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The advice of {@code sampo status} that needs an action, and how an operator follows each. The
 * patterns match a problem's description and advice. All other problems must go away by themselves.
 */
enum StatusAdvice {
  START_MAJORITY("Start a majority of the peers"),
  RESTART_OR_DRAIN("If it is gone for good, run 'sampo (drain (\\d+))'"),
  REJOIN_OR_REMOVE(
      "Start it with --reinit --bootstrap\\..* DELETE (/cluster/peer/(\\d+)\\?force=true)"),
  BALANCE("Run 'sampo (rebalance --apply)' to add them"),
  /** A rolled-back replica has nothing to salvage, so the operator takes the backup. */
  RESTORE_SET_ASIDE(
      "Collection '(\\w+)' has no active replica.*sampo salvage.*restore the collection from a backup"),
  RESTORE("Collection '(\\w+)' has no active replica.*restore the collection from a backup");

  private static final Pattern STRANDED =
      Pattern.compile("only copy of shards of: (.*)\\s.*delete these collections");

  private final Pattern pattern;

  StatusAdvice(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  /** Returns whether there was something to do. */
  private boolean follow(Scene scene, Machine asked, MatchResult advice) {
    return switch (this) {
      case START_MAJORITY -> startStopped(scene);
      case RESTART_OR_DRAIN ->
          named(scene, advice).isPresent()
              ? startStopped(scene)
              : drain(scene, asked, advice.group(1));
      case REJOIN_OR_REMOVE -> {
        var machine = named(scene, advice);
        if (machine.isEmpty()) {
          scene.deployment().delete(advice.group(1));
        } else {
          machine.get().set(StartFlag.REINIT);
          machine.get().bootstrapFrom(asked);
          scene.restart(machine.get());
        }
        yield true;
      }
      case BALANCE -> run(scene, asked, advice.group(1) + " --mode on").code() == 0;
      case RESTORE_SET_ASIDE, RESTORE -> {
        var collection = advice.group(1);
        boolean isLost =
            this == RESTORE
                ? lacksShard(scene, asked, collection)
                : scene.losses().mayLose(collection);
        if (isLost) {
          scene.losses().giveUp(collection, advice.group());
        }
        yield isLost;
      }
    };
  }

  private static Optional<Machine> named(Scene scene, MatchResult advice) {
    return scene.deployment().withId(Long.parseLong(advice.group(2)));
  }

  private static boolean drain(Scene scene, Machine asked, String command) {
    var drain = run(scene, asked, command);
    var stranded = STRANDED.matcher(drain.errors());
    if (!stranded.find()) {
      return drain.code() == 0;
    }
    Target.COLLECTIONS.stream()
        .filter(List.of(stranded.group(1).split("\\W+"))::contains)
        .forEach(collection -> scene.losses().giveUp(collection, drain.toString()));
    return true;
  }

  private static Program.Result run(Scene scene, Machine asked, String command) {
    var result = asked.cli(command + " --yes --timeout 30s");
    scene.deployment().note("sampo %s: %s", command, result);
    return result;
  }

  /** A replica that is listed as in sync is only unreachable, and its peer has its own problem. */
  private static boolean lacksShard(Scene scene, Machine asked, String collection) {
    return Layout.read(asked, collection)
        .filter(layout ->
            layout.hasShardWithoutReplica()
                || (scene.losses().mayLose(collection) && !layout.survivesLossOf(List.of())))
        .isPresent();
  }

  /** Follows the first advice in the report that calls for an action, if there is one. */
  static boolean follow(Scene scene, Machine asked, JsonNode report) {
    for (var problem : report.path("problems")) {
      var text = problem.path("description").asText() + ". " + problem.path("advice").asText();
      for (var known : values()) {
        var advice = known.pattern.matcher(text);
        if (advice.find() && known.follow(scene, asked, advice)) {
          scene.deployment().note("followed the status of %s: %s", asked, text);
          return true;
        }
      }
    }
    return false;
  }

  /** Starts the stopped machines, and returns whether there were any. */
  static boolean startStopped(Scene scene) {
    var stopped =
        scene.deployment().machines().stream()
            .filter(machine -> !machine.isRunning() && !machine.hasExited())
            .toList();
    scene.deployment().start(stopped);
    return !stopped.isEmpty();
  }
}
