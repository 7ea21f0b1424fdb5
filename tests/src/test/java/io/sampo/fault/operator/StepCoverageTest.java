package io.sampo.fault.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @TempDir private Path folder;

  @Test
  void everyClusterCommandHasAStep() throws IOException {
    var api = description();
    var known = new ArrayList<String>();
    for (var path : api.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        boolean ofCluster =
            path.getKey().startsWith("/cluster")
                || method.getValue().at("/tags/0").asText().equals("Cluster");
        if (ofCluster && !method.getKey().equals("get")) {
          var template = path.getKey().replaceAll("\\{\\w+}", "{}");
          known.add(method.getKey().toUpperCase(Locale.ROOT) + " " + template);
        }
      }
    }
    api.at("/components/schemas/ShardOperation/properties")
        .fieldNames()
        .forEachRemaining(known::add);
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
    var unused = known.stream().filter(name -> !used.contains(name)).toList();
    assertThat(known).as("the steps use only what exists").containsAll(used);
    assertThat(unused)
        .as("what has no step; see \"Add a cluster command or start flag\" in docs/RECIPES.md")
        .allMatch(name -> exemptions.keySet().stream().anyMatch(name::matches));
    assertThat(exemptions.keySet())
        .as("the exemptions are still needed")
        .allMatch(pattern -> unused.stream().anyMatch(name -> name.matches(pattern)));
  }

  private Stream<String> inHelp(Pattern pattern) {
    var help = new Cli(folder).run(List.of("--help")).output();
    return pattern.matcher(help).results().map(found -> found.group(1));
  }

  private static JsonNode description() throws IOException {
    try (var in =
        StepCoverageTest.class.getResourceAsStream("/io/sampo/http/routes/openapi.json")) {
      return new ObjectMapper().readTree(in);
    }
  }
}
