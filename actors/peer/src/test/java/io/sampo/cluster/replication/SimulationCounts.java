package io.sampo.cluster.replication;

/** Event counts summed over simulation runs. */
record SimulationCounts(
    long faults,
    long transfers,
    long reshardings,
    long acknowledged,
    long reads,
    long repetitions,
    long contests,
    long restores,
    long rollbacks) {
  static final SimulationCounts NONE = new SimulationCounts(0, 0, 0, 0, 0, 0, 0, 0, 0);

  SimulationCounts plus(SimulationCounts more) {
    return new SimulationCounts(
        faults + more.faults,
        transfers + more.transfers,
        reshardings + more.reshardings,
        acknowledged + more.acknowledged,
        reads + more.reads,
        repetitions + more.repetitions,
        contests + more.contests,
        restores + more.restores,
        rollbacks + more.rollbacks);
  }

  @Override
  public String toString() {
    return "%d faults, %d transfers, %d reshardings, %d writes acknowledged, %d reads, %d repeated keys, %d contests checked, %d restores, %d rollbacks"
        .formatted(
            faults,
            transfers,
            reshardings,
            acknowledged,
            reads,
            repetitions,
            contests,
            restores,
            rollbacks);
  }
}
