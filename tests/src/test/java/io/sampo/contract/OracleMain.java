package io.sampo.contract;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * {@code ./dev compat oracle [--url URL] [--grpc-port N] [--file NAME]... [--tier N] [--verbose]}:
 * replays the oracle over REST and gRPC against a running server, prints passes and failures per
 * file, and fails if a tier 1 step fails. Deletes every collection on that server.
 */
public final class OracleMain {
  @Option(names = "--url")
  private URI url = URI.create("http://localhost:6333");

  @Option(names = "--grpc-port")
  private int grpcPort = 6334;

  @Option(names = "--file")
  private List<String> files = new ArrayList<>();

  @Option(names = "--tier")
  private int shownTier;

  @Option(names = "--verbose")
  private boolean isVerbose;

  private OracleMain() {}

  public static void main(String[] args) throws IOException {
    CommandLine.populateCommand(new OracleMain(), args).run();
  }

  private void run() throws IOException {
    if (files.isEmpty()) {
      files.addAll(OracleFile.REST);
      files.add(OracleFile.VERSION_1_20);
      files.addAll(OracleFile.GRPC);
    }
    var report = replay(url, grpcPort, files);
    for (int tier = 1; tier <= (isVerbose ? 2 : shownTier); tier++) {
      System.out.print(OracleReport.details(report.failures(tier)));
    }
    System.out.print(report.table());
    if (!report.failures(1).isEmpty()) {
      System.exit(1);
    }
  }

  static OracleReport replay(URI url, int grpcPort, List<String> files) throws IOException {
    var report = new OracleReport();
    for (var file : files) {
      try (OracleTarget target =
          OracleFile.GRPC.contains(file)
              ? new GrpcTarget(
                  NettyChannelBuilder.forAddress(url.getHost(), grpcPort).usePlaintext().build())
              : new RestTarget(url)) {
        report.replay(target, List.of(file));
        if (target instanceof RestTarget rest) {
          rest.violations().forEach(each -> System.out.println("not as described: " + each));
        }
      }
    }
    return report;
  }
}
