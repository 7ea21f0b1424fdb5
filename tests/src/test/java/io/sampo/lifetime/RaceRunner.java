package io.sampo.lifetime;

import io.sampo.contract.MockModelServer;
import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Runs {@link Race}s on shared servers. One that kills a peer runs alone. */
final class RaceRunner implements AutoCloseable {
  static final String RERANKER = "mock/ranker";

  private final Options options;
  private final MockModelServer models;
  private final Servers servers;
  private final GrpcReads grpc;

  RaceRunner(Path folder, Options options) {
    this.options = options;
    models = new MockModelServer();
    servers = new Servers(folder, options.peers(), false, options.omits("cluster"));
    servers.set("inference.providers.mock.url", models.url());
    servers.set("inference.providers.mock.rerank_models", "ranker");
    grpc = new GrpcReads(servers);
  }

  /** Runs all seeds. The listener gets each report as soon as its race has ended. */
  List<RaceReport> run(Consumer<RaceReport> listener) {
    servers.start();
    grpc.connect();
    var slots = new Semaphore(options.parallel());
    var reports = new ArrayList<CompletableFuture<RaceReport>>();
    for (long seed : options.seeds().toArray()) {
      var plan = RacePlan.draw(seed, options);
      int needed = plan.event() == RacePlan.Event.KILL ? options.parallel() : 1;
      slots.acquireUninterruptibly(needed);
      reports.add(
          Waits.start(() -> {
            try {
              var report = new Race(plan, servers, grpc).run();
              models.drainCalls();
              listener.accept(report);
              return report;
            } finally {
              slots.release(needed);
            }
          }));
    }
    return reports.stream().map(Waits::join).toList();
  }

  List<String> loggedErrors() {
    return servers.loggedErrors();
  }

  @Override
  public void close() {
    try (models;
        servers) {
      grpc.close();
    }
  }
}
