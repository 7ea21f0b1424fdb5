package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.api.cluster.BalanceReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Carries out the steps that the balancer only proposes. It starts one whenever nothing moves, and
 * then asks for a new plan. It leaves the mode alone, so an interruption changes no setting.
 */
public record Rebalancer(RestClient client, Poller poller) {
  public static final String PLAN = "/cluster/plan";

  /** How often the same step is started, since a failed transfer returns to the plan. */
  private static final int MAX_ATTEMPTS = 3;

  /** How many polls an empty plan may wait for peers. One that has just started needs seconds. */
  private static final int MAX_IDLE_POLLS = 10;

  /**
   * How a rebalancing has ended.
   *
   * @param steps the number of steps that were started
   * @param awaitedPeers the peers for which further moves may wait
   */
  public record Outcome(int steps, List<Long> awaitedPeers) {}

  /** Returns the number of steps that wait for an operator. */
  public static long waiting(BalanceReport plan) {
    return plan.steps().stream().filter(step -> !step.automatic()).count();
  }

  /** Waits until the plan is empty. */
  public Outcome run() {
    var attempts = new HashMap<BalanceReport.Step, Integer>();
    int idlePolls = 0;
    while (true) {
      var json = poller.retry(() -> client.get(PLAN));
      var plan = client.bind(json, BalanceReport.class);
      int left = plan.steps().size() + plan.transfers();
      idlePolls = left == 0 ? idlePolls + 1 : 0;
      if (left == 0 && (plan.awaitedPeers().isEmpty() || idlePolls > MAX_IDLE_POLLS)) {
        return new Outcome(attempts.size(), plan.awaitedPeers());
      }
      int done = Math.max(0, attempts.size() - plan.transfers());
      poller.report(new Progress(done, done + left, "Rebalancing, steps left: " + left));
      if (left > 0 && waiting(plan) == left) {
        var step = plan.steps().getFirst();
        if (attempts.merge(step, 1, Integer::sum) > MAX_ATTEMPTS) {
          throw new AdminException(
              AdminException.Kind.ABORTED,
              "The step %s of '%s' keeps failing".formatted(step.action(), step.collection()));
        }
        start(step, (ObjectNode) json.at("/steps/0"));
      }
      poller.pause();
    }
  }

  private void start(BalanceReport.Step step, ObjectNode json) {
    var collection = String.valueOf(step.collection());
    if (step.shardNumber() != null) {
      new Resharder(client, poller, collection).run(json.path("shard_key"), step.shardNumber());
    } else {
      json.retain("shard_id", "from_peer_id", "to_peer_id", "peer_id");
      if (step.toPeerId() != null) {
        json.put("method", "snapshot"); // as the balancer does, since it brings the indexes along
      }
      client.post(CollectionReplicaPlacement.path(collection), Map.of(step.action(), json));
    }
  }
}
