package io.sampo.cluster.replication;

/** Event counts summed over simulation runs. */
record SimulationCounts(
    long faults, long transfers, long reshardings, long acknowledged, long reads) {
  static final SimulationCounts NONE = new SimulationCounts(0, 0, 0, 0, 0);

  SimulationCounts plus(SimulationCounts more) {
    return new SimulationCounts(
        faults + more.faults,
        transfers + more.transfers,
        reshardings + more.reshardings,
        acknowledged + more.acknowledged,
        reads + more.reads);
  }

  @Override
  public String toString() {
    return "%d faults, %d transfers, %d reshardings, %d writes acknowledged, %d reads"
        .formatted(faults, transfers, reshardings, acknowledged, reads);
  }
}
