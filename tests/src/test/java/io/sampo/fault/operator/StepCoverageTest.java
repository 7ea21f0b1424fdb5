package io.sampo.fault.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Coverage;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails if Sampo gains a cluster command or a start flag that no operator round uses. */
class StepCoverageTest {
  private static final Pattern FLAG =
      Pattern.compile("^ +(?:-\\w, )?(--[a-z-]+)", Pattern.MULTILINE);
  private static final Pattern COMMAND = Pattern.compile("^  ([a-z][a-z-]+)", Pattern.MULTILINE);

  /** Patterns of the commands that need no step, each with the reason. */
  private static final Map<String, String> EXEMPT_COMMANDS =
      Map.of(
          "POST /collections/\\{}/shards/\\{}/points.*",
          "they only read",
          "POST /collections/\\{}/cluster",
          "each of its operations has a step",
          "sampo (backup|restore|fork|import|load|embed|search|export|changes|token|completion|slow|archive|config)",
          "they change no peer and no placement",
          "sampo rebalance",
          "`StatusAdvice` runs it, and each of its operations has a step",
          "sampo inspect",
          "`lose_majority` runs it to choose a survivor",
          "sampo (follow|switchover|promote)",
          "they need a second cluster, as in `./dev faults lifetime --sites 2`");

  private static final Map<String, String> EXEMPT_FLAGS =
      Map.of("--help|--version", "they start no server");

  @Test
  void everyClusterCommandHasAStep() {
    var known = new ArrayList<String>();
    Coverage.routes()
        .forEach((name, route) -> {
          boolean ofCluster =
              name.contains(" /cluster") || route.at("/tags/0").asText().equals("Cluster");
          if (ofCluster && !name.startsWith("GET ")) {
            known.add(name);
          }
        });
    known.addAll(Json.names(Coverage.schema("ShardOperation").path("properties")));
    inHelp(COMMAND).forEach(name -> known.add("sampo " + name));

    assertCovered(
        known, Arrays.stream(ClusterCommand.values()).map(it -> it.text).toList(), EXEMPT_COMMANDS);
  }

  @Test
  void everyStartFlagHasAStep() {
    assertCovered(
        inHelp(FLAG).toList(),
        Arrays.stream(StartFlag.values()).map(StartFlag::text).toList(),
        EXEMPT_FLAGS);
  }

  private static void assertCovered(
      Collection<String> known, Collection<String> used, Map<String, String> exemptions) {
    assertThat(known).as("the steps use only what exists").containsAll(used);
    Coverage.assertCovered(known, used, exemptions);
  }

  private Stream<String> inHelp(Pattern pattern) {
    var help = SampoProcess.cli(List.of("--help")).succeed();
    return pattern.matcher(help).results().map(found -> found.group(1));
  }
}
