package io.sampo.cluster.control.start;

import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.StartFacts.Bootstrap;
import io.sampo.cluster.control.start.StartFacts.OwnCluster;
import io.sampo.cluster.control.start.StartFacts.Rival;
import io.sampo.cluster.control.start.StartFacts.Volume;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a peer with metadata has found on its disk and heard from others, reduced to {@link
 * StartFacts}. Pure.
 *
 * @param run the id of this process
 */
public record StartEvidence(
    Volume volume, StoredMembership self, StartFlags flags, UUID run, List<Answer> answers) {

  /** The answer of whichever peer runs at a URI. */
  public record Answer(String uri, PeerStanding standing) {}

  /** Returns the evidence of a peer that has not asked the others yet. */
  public static StartEvidence of(Volume volume, StoredMembership self, StartFlags flags, UUID run) {
    return new StartEvidence(volume, self, flags, run, List.of());
  }

  public StartEvidence with(List<Answer> received) {
    return new StartEvidence(volume, self, flags, run, received);
  }

  /** Returns the URIs whose answers can change the decision. */
  public Set<String> urisToAsk() {
    var uris = new LinkedHashSet<String>();
    flags.bootstrap().ifPresent(uris::add);
    self.state().peers().known().values().forEach(peer -> uris.add(peer.uri()));
    uris.addAll(formerUris());
    flags.uri().ifPresent(uris::remove);
    return uris;
  }

  /**
   * Returns the URIs of the last ancestor's members, if this peer has one of them. At another URI
   * it is a copy or a later member, which that cluster does not expect.
   */
  List<String> formerUris() {
    return self.lineage().ancestors().stream()
        .limit(1)
        .map(Lineage.Ancestor::uris)
        .filter(uris -> flags.uri().filter(uris::contains).isPresent())
        .flatMap(List::stream)
        .toList();
  }

  /** Returns true if an ordinary restart need not wait for further answers. */
  public boolean isConclusive() {
    return volume == Volume.MEMBER
        && !flags.reinit()
        && knowsLeader()
        && members().noneMatch(this::hearsTwin)
        && members().noneMatch(this::conflicts);
  }

  /** Returns true if a member that lists this peer has a leader. */
  boolean knowsLeader() {
    return members().anyMatch(standing -> standing.hasLeader() && lists(standing));
  }

  public StartFacts facts(boolean hasWaited) {
    return new StartFacts(
        volume,
        flags.uri().isPresent(),
        flags.reinit(),
        flags.discardsMetadata(),
        hasMoved(),
        !self.lineage().ancestors().isEmpty(),
        ownCluster(),
        rivalAnswer().map(answer -> rivalOf(answer.standing())).orElse(Rival.NONE),
        bootstrap(),
        bootstrapAnswer().filter(answer -> isNewerThan(answer.standing())).isPresent(),
        hasWaited);
  }

  public boolean hasMoved() {
    return flags.uri().isPresent() && !flags.uri().equals(self.uri());
  }

  /** Returns the answers of the other processes in this peer's cluster. */
  public Stream<Answer> memberAnswers() {
    return answersOf(self.cluster());
  }

  private Stream<Answer> answersOf(UUID cluster) {
    return others().filter(answer -> answer.standing().cluster().equals(cluster));
  }

  private Stream<Answer> others() {
    return answers.stream().filter(answer -> !answer.standing().run().equals(run));
  }

  private Stream<PeerStanding> members() {
    return memberAnswers().map(Answer::standing);
  }

  private OwnCluster ownCluster() {
    if (twinAnswer().isPresent()) {
      return OwnCluster.TWIN;
    }
    if (members().anyMatch(this::hearsTwin)) {
      return OwnCluster.HEARS_TWIN;
    }
    if (forkAnswer().isPresent()) {
      return OwnCluster.FORKED;
    }
    // A member that has a leader and still lists this peer overrules a report of its removal.
    if (members().anyMatch(PeerStanding::askerRemoved) && !knowsLeader()) {
      return OwnCluster.REMOVED;
    }
    // A peer that is starting counts against --reinit. It does not count against a successor,
    // or lost peers that return together would overrule the survivors.
    Predicate<PeerStanding> counts =
        standing ->
            standing.isRunning()
                || (flags.reinit() && standing.phase() == PeerStanding.Phase.RESUMING);
    if (isMajority(self.cluster(), counts, Set.of())) {
      return OwnCluster.WORKING;
    }
    if (members().anyMatch(PeerStanding::hasLeader)) {
      return OwnCluster.CLAIMS_LEADER;
    }
    if (isMajority(self.cluster(), counts, Set.of(self.member().value()))) {
      return OwnCluster.NEEDS_VOTE;
    }
    if (newestMember().filter(answer -> answer.standing().index() > self.index()).isPresent()) {
      return OwnCluster.NEWER_MINORITY;
    }
    return members().findAny().isPresent() ? OwnCluster.MINORITY : OwnCluster.SILENT;
  }

  /**
   * Returns the answer of a member with a leader, if a majority runs on a history that conflicts
   * with this peer's, and has not removed this peer. A leader alone proves nothing: it may be the
   * one that the majority has left behind.
   */
  public Optional<Answer> forkAnswer() {
    return memberAnswers()
        .filter(answer -> answer.standing().hasLeader() && conflicts(answer.standing()))
        .filter(answer -> !answer.standing().askerRemoved() || answer.standing().asker() != null)
        .findFirst()
        .filter(_ ->
            isMajority(self.cluster(), other -> other.isRunning() && conflicts(other), Set.of()));
  }

  /** Returns true if any member has applied other Raft entries than this peer. */
  boolean showsConflict() {
    return members().anyMatch(this::conflicts);
  }

  private boolean conflicts(PeerStanding other) {
    return other.history() != null && other.history().conflictsWith(self.history());
  }

  private boolean lists(PeerStanding standing) {
    return standing.asker() != null && standing.asker().memberId().equals(self.member());
  }

  private boolean hearsTwin(PeerStanding standing) {
    return lists(standing) && standing.askerRun() != null && !standing.askerRun().equals(run);
  }

  Optional<Answer> twinAnswer() {
    return memberAnswers()
        .filter(answer -> answer.standing().isRunning())
        .filter(answer -> answer.standing().member() == self.member().value())
        .findFirst();
  }

  Optional<Answer> newestMember() {
    return newest(self.cluster());
  }

  private Optional<Answer> newest(UUID cluster) {
    return answersOf(cluster).max(Comparator.comparingLong(answer -> answer.standing().index()));
  }

  /** Counts the members that answer, and {@code more}, among the voters that the newest knows. */
  private boolean isMajority(UUID cluster, Predicate<PeerStanding> counts, Set<Long> more) {
    var counted = answersOf(cluster).map(Answer::standing).filter(counts).toList();
    var present = counted.stream().map(PeerStanding::member).collect(Collectors.toSet());
    return counted.stream()
        .max(Comparator.comparing(PeerStanding::isRunning).thenComparingLong(PeerStanding::index))
        .map(PeerStanding::voters)
        .filter(voters ->
            voters.stream().filter(id -> present.contains(id) || more.contains(id)).count()
                > voters.size() / 2)
        .isPresent();
  }

  /** Returns the answer of the rival that ranks highest. */
  public Optional<Answer> rivalAnswer() {
    return others()
        .filter(answer -> rivalOf(answer.standing()) != Rival.NONE)
        .min(Comparator.comparing(answer -> rivalOf(answer.standing())));
  }

  private Rival rivalOf(PeerStanding other) {
    var common = self.lineage().commonWith(other.lineage()).orElse(null);
    if (common == null || !other.isRunning() || other.cluster().equals(self.cluster())) {
      return Rival.NONE;
    }
    if (common.equals(self.cluster())) {
      return isNewerThan(other) ? Rival.OLDER_SUCCESSOR : Rival.SUCCESSOR;
    }
    boolean isSenior =
        common.equals(other.cluster()) ? isLivingAncestor(other) : outranks(other, common);
    if (!isSenior) {
      return Rival.NONE;
    }
    return isNewerThan(other) ? Rival.OLDER_SENIOR : Rival.SENIOR;
  }

  /** Returns true if the ancestor still has a majority, and lists this peer at its URI. */
  private boolean isLivingAncestor(PeerStanding other) {
    var asker = other.asker();
    return asker != null
        && flags.uri().equals(Optional.of(asker.uri()))
        && (other.hasLeader() || isMajority(other.cluster(), PeerStanding::isRunning, Set.of()));
  }

  /**
   * Orders two successors of one ancestor, so that exactly one yields. The one that began with
   * newer metadata ranks higher, and otherwise the one with the higher id.
   */
  private boolean outranks(PeerStanding other, UUID ancestor) {
    long theirs = other.lineage().indexIn(ancestor, other.index());
    long ours = self.lineage().indexIn(ancestor, self.index());
    return !formerUris().isEmpty()
        && (theirs == ours ? other.cluster().compareTo(self.cluster()) > 0 : theirs > ours);
  }

  /** Compares with the newest member of the other's cluster, since the other may lag. */
  private boolean isNewerThan(PeerStanding other) {
    long index = newest(other.cluster()).map(Answer::standing).orElse(other).index();
    return self.isNewerThan(other.lineage(), index);
  }

  public Optional<Answer> bootstrapAnswer() {
    return answers.stream()
        .filter(answer -> flags.bootstrap().equals(Optional.of(answer.uri())))
        .findFirst();
  }

  private Bootstrap bootstrap() {
    var other = bootstrapAnswer().map(Answer::standing).orElse(null);
    if (flags.bootstrap().isEmpty() || (other != null && other.run().equals(run))) {
      return Bootstrap.NONE;
    }
    if (other == null || !other.isRunning()) {
      return Bootstrap.SILENT;
    }
    if (other.cluster().equals(self.cluster())) {
      return Bootstrap.OWN;
    }
    return self.lineage().commonWith(other.lineage()).isPresent()
        ? Bootstrap.RELATED
        : Bootstrap.FOREIGN;
  }
}
