package io.sampo.truth;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * {@code ./dev compat truth --data DIR [--queries N] [--folder DIR]}: loads a data set into a
 * dedicated server, over gRPC and again over REST, and compares every result with the ground truth:
 * after loading, after kill -9 and after a restart. Exits with 1 on any difference.
 */
public final class TruthProgram {
  private static final int BATCH = 200;
  private static final int SHOWN = 3;

  @Option(names = "--data", required = true)
  private Path dataFolder = Path.of("");

  @Option(names = "--folder")
  private Optional<Path> serverFolder = Optional.empty();

  @Option(names = "--queries")
  private int perGroup = Integer.MAX_VALUE;

  private TruthProgram() {}

  public static void main(String[] arguments) throws IOException {
    var options = CommandLine.populateCommand(new TruthProgram(), arguments);
    var data = DataSet.read(options.dataFolder);
    var requests = new GroundTruthQueries(data, options.perGroup).all();
    System.out.printf(
        "%,d points of %d dimensions, %,d questions%n",
        data.size(), data.vectors().columns(), requests.size());
    var wrong =
        run(
            new GroundTruthCheck(data, requests, BATCH),
            data.size(),
            options.serverFolder.orElseGet(
                () -> Uncheck.get(() -> Files.createTempDirectory("sampo-truth"))));
    System.out.println(wrong == 0 ? "all answers are true" : wrong + " answers are wrong");
    System.exit(wrong == 0 ? 0 : 1);
  }

  /** Returns the number of wrong answers. */
  static int run(GroundTruthCheck check, int size, Path folder) {
    System.out.println("server in " + folder);
    var wrong = 0;
    try (var server = SampoProcess.start(folder, SampoProcess.PRODUCTION)) {
      try (var grpc = new GrpcProtocolClient(server.grpcPort());
          var rest = new RestProtocolClient(server.url())) {
        for (var door : List.of(grpc, rest)) {
          var start = System.nanoTime();
          check.load(door);
          System.out.printf(
              "loaded %,d points twice over %s in %.1f s%n",
              size, door.name(), (System.nanoTime() - start) / 1e9);
        }
      }
      wrong += report("fresh", check, server);
      server.kill();
      server.start();
      wrong += report("after kill -9", check, server);
      var code = server.stop();
      if (code != 0) {
        System.out.println("the stop ended with exit code " + code);
        wrong++;
      }
      server.start();
      wrong += report("after a restart", check, server);
    }
    return wrong;
  }

  private static int report(String when, GroundTruthCheck check, SampoProcess server) {
    try (var grpc = new GrpcProtocolClient(server.grpcPort());
        var rest = new RestProtocolClient(server.url())) {
      return report(when, check, grpc) + report(when, check, rest);
    }
  }

  private static int report(String when, GroundTruthCheck check, ProtocolClient door) {
    var wrong = 0;
    System.out.printf("%n%s, %s%n", when, door.name());
    System.out.printf("  %-32s %7s %10s %7s%n", "questions", "asked", "worst", "wrong");
    for (var line : check.ask(door)) {
      System.out.printf(
          "  %-32s %,7d %10.1e %7d%n",
          line.group(), line.asked(), line.worst(), line.wrong().size());
      line.wrong().stream().limit(SHOWN).forEach(text -> System.out.println("    " + text));
      wrong += line.wrong().size();
    }
    return wrong;
  }
}
