package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Layout;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The advice of {@code sampo status} that needs an action, and how an operator follows each. The
 * patterns match a problem's description and advice. All other problems must go away by themselves.
 */
enum StatusAdvice {
  START_MAJORITY("Start a majority of the peers") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      return startStopped(scene);
    }
  },
  RESTART_OR_DRAIN("If it is gone for good, run 'sampo (drain (\\d+))'") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      var machine = scene.deployment().withId(Long.parseLong(advice.group(2)));
      if (machine.isPresent()) {
        return startStopped(scene);
      }
      var drain = asked.cli(advice.group(1) + " --yes --timeout 30s");
      scene.journal().note("sampo %s: %s", advice.group(1), drain);
      var stranded = STRANDED.matcher(drain.errors());
      if (!stranded.find()) {
        return drain.code() == 0;
      }
      for (var collection : Target.COLLECTIONS) {
        if (List.of(stranded.group(1).split("\\W+")).contains(collection)) {
          scene.losses().giveUp(collection, drain.toString());
        }
      }
      return true;
    }
  },
  REJOIN_OR_REMOVE(
      "Start it with --reinit --bootstrap\\..* DELETE (/cluster/peer/(\\d+)\\?force=true)") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      var machine = scene.deployment().withId(Long.parseLong(advice.group(2)));
      if (machine.isEmpty()) {
        scene.deployment().delete(advice.group(1));
        return true;
      }
      machine.get().set(StartFlag.REINIT);
      machine.get().bootstrapFrom(asked);
      scene.restart(machine.get());
      return true;
    }
  },
  BALANCE("Run 'sampo (rebalance --apply)' to add them") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      var run = asked.cli(advice.group(1) + " --mode on --yes --timeout 30s");
      scene.journal().note("sampo %s: %s", advice.group(1), run);
      return run.code() == 0;
    }
  },
  /** A rolled-back replica has nothing to salvage, so the operator takes the backup. */
  RESTORE_SET_ASIDE(
      "Collection '(\\w+)' has no active replica.*sampo salvage.*restore the collection from a backup") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      boolean isLost = scene.losses().mayLose(advice.group(1));
      if (isLost) {
        scene.losses().giveUp(advice.group(1), advice.group());
      }
      return isLost;
    }
  },
  RESTORE("Collection '(\\w+)' has no active replica.*restore the collection from a backup") {
    @Override
    boolean follow(Scene scene, Machine asked, MatchResult advice) {
      var collection = advice.group(1);
      // A replica that is listed as in sync is only unreachable, and its peer has its own problem.
      boolean isLost =
          Layout.read(asked, collection)
              .filter(layout ->
                  layout.hasShardWithoutReplica()
                      || (scene.losses().mayLose(collection) && !layout.survivesLossOf(List.of())))
              .isPresent();
      if (isLost) {
        scene.losses().giveUp(collection, advice.group());
      }
      return isLost;
    }
  };

  private static final Pattern STRANDED =
      Pattern.compile("only copy of shards of: (.*)\\s.*delete these collections");

  private final Pattern pattern;

  StatusAdvice(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  /** Returns whether there was something to do. */
  abstract boolean follow(Scene scene, Machine asked, MatchResult advice);

  /** Follows the first advice in the report that calls for an action, if there is one. */
  static boolean follow(Scene scene, Machine asked, JsonNode report) {
    for (var problem : report.path("problems")) {
      var text = problem.path("description").asText() + ". " + problem.path("advice").asText();
      for (var known : values()) {
        var advice = known.pattern.matcher(text);
        if (advice.find() && known.follow(scene, asked, advice)) {
          scene.journal().note("followed the status of %s: %s", asked, text);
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
