package io.sampo.lifetime;

import io.sampo.contract.MockModelServer;
import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Runs {@link Race}s on shared servers. One that kills a peer runs alone. */
final class RaceRunner {
  static final String RERANKER = "mock/ranker";

  private RaceRunner() {}

  /** Runs all seeds, and prints each report as soon as its race has ended. */
  static List<RaceReport> run(Path folder, Options options, Results results) {
    try (var models = new MockModelServer();
        var servers = new Servers(folder, options.peers(), false, options.omits("cluster"));
        var grpc = new GrpcReads(servers)) {
      servers.set("inference.providers.mock.url", models.url());
      servers.set("inference.providers.mock.rerank_models", "ranker");
      servers.start();
      grpc.connect();
      var slots = new Semaphore(options.parallel());
      var races = new ArrayList<CompletableFuture<RaceReport>>();
      for (long seed : options.seeds().toArray()) {
        var plan = RacePlan.draw(seed, options);
        int needed = plan.event() == RacePlan.Event.KILL ? options.parallel() : 1;
        slots.acquireUninterruptibly(needed);
        var race = Waits.start(new Race(plan, servers, grpc, results)::run);
        races.add(
            race.whenComplete((report, _) -> {
              models.drainCalls();
              System.out.println(report);
              slots.release(needed);
            }));
      }
      var reports = races.stream().map(Waits::join).toList();
      results.addErrors(servers);
      return reports;
    }
  }
}
