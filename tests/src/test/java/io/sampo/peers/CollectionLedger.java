package io.sampo.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records the outcomes of creating and deleting uniquely named collections, for comparison with
 * what peers list. Thread-safe.
 */
public final class CollectionLedger {
  /** The expected state of one collection. */
  private enum ExpectedState {
    PRESENT,
    ABSENT,
    UNKNOWN
  }

  private final Map<String, ExpectedState> fates = new TreeMap<>();
  private final Map<Response.Verdict, Integer> verdicts = new EnumMap<>(Response.Verdict.class);
  private final List<String> wrong = new ArrayList<>();

  /** Records the outcome of creating a collection with a previously unused name. */
  public synchronized void created(String name, Response response) {
    fates.put(
        name,
        switch (count(response)) {
          case ACKNOWLEDGED -> ExpectedState.PRESENT;
          case REJECTED -> ExpectedState.ABSENT;
          case UNKNOWN -> ExpectedState.UNKNOWN;
        });
    if (response.status() == 409) {
      wrong.add(name + " was asked for once and is said to exist: " + response.text());
    }
  }

  /**
   * Records the outcome of the single attempt to delete a collection whose creation was
   * acknowledged.
   */
  public synchronized void deleted(String name, Response response) {
    switch (count(response)) {
      case ACKNOWLEDGED -> {
        fates.put(name, ExpectedState.ABSENT);
        if (!response.result().asBoolean()) {
          wrong.add(name + " was acknowledged, and is not there when it is deleted");
        }
      }
      case REJECTED -> {
        // The expected state is unchanged.
      }
      case UNKNOWN -> fates.put(name, ExpectedState.UNKNOWN);
    }
  }

  private Response.Verdict count(Response response) {
    var verdict = response.verdict();
    verdicts.merge(verdict, 1, Integer::sum);
    return verdict;
  }

  /** Returns the names of the collections that must exist. */
  public synchronized List<String> present() {
    return fates.entrySet().stream()
        .filter(entry -> entry.getValue() == ExpectedState.PRESENT)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the number of operations with this verdict. */
  public synchronized int count(Response.Verdict verdict) {
    return verdicts.getOrDefault(verdict, 0);
  }

  /**
   * Returns the violations against a collection list that all peers agree on, taken well after the
   * last request deadline. Resolves unknown outcomes from that list. Each violation is reported
   * once.
   */
  public synchronized List<String> settle(Set<String> found) {
    fates.replaceAll((name, fate) -> {
      var is = found.contains(name) ? ExpectedState.PRESENT : ExpectedState.ABSENT;
      if (fate == ExpectedState.PRESENT && is == ExpectedState.ABSENT) {
        wrong.add(name + " was acknowledged and is lost");
      } else if (fate == ExpectedState.ABSENT && is == ExpectedState.PRESENT) {
        wrong.add(name + " was refused or deleted and is there");
      }
      return is;
    });
    var told = List.copyOf(wrong);
    wrong.clear();
    return told;
  }

  /** Waits until the cluster is healthy, and requires that its collections are as recorded. */
  public void check(LocalCluster cluster) {
    cluster.awaitHealth();
    assertThat(settle(cluster.awaitSameCollections())).isEmpty();
  }
}
