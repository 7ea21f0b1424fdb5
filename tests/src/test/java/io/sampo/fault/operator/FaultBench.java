package io.sampo.fault.operator;

import io.sampo.peers.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code ./dev bench faults [FAULT:VICTIM...]}: prints a {@link Measurement} of each fault, all on
 * one cluster of three peers.
 */
public final class FaultBench {
  private FaultBench() {}

  public static void main(String[] arguments) throws IOException {
    var injections = arguments.length == 0 ? all() : Stream.of(arguments).map(Injection::parse);
    var steps = injections.<RoundStep>map(it -> new Measurement(it, System.out::println)).toList();
    var plan = RoundPlan.ofThreePeers(0, steps);
    if (!SmallDisk.isPossible()) {
      System.out.println("The faults of disks need root, and are left out.");
      plan = plan.without(Equipment.DISKS);
    }
    System.out.println(Measurement.HEADER);
    var folder = Files.createTempDirectory("sampo-faults");
    var report = OperatorRound.run(plan, folder.resolve("round"));
    if (!report.isWell()) {
      System.out.println(report);
      System.exit(1);
    }
    Files.delete(folder);
    System.out.printf("%nMeasured in %d s.%n", report.took().toSeconds());
  }

  /** Returns the faults of disks in every role, and the others on a follower. */
  private static Stream<Injection> all() {
    return Stream.of(PeerFault.values())
        .flatMap(fault ->
            (fault.needs.contains(Equipment.DISKS) ? fault.roles() : List.of(Victim.FOLLOWER))
                .stream().map(victim -> new Injection(fault, victim)));
  }
}
