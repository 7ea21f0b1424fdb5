package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.wire.ConnectError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/// Explains failing connections and missing heartbeats.
///
/// A peer *runs* if this one hears it, or a later observation shows that it or another peer does. A
/// *break* is one peer's failure to connect to another.
///
/// 1. A break with a specific error, such as a wrong key, has that cause.
/// 2. Any other break to a peer that runs is a blocked link.
/// 3. A silent peer that does not run, and has no specific error, is down or unreachable.
///
/// The cause of a break may be at either end. It is blamed on the end that has more such breaks, so
/// a peer that all others reject names itself.
final class LinkRules {

  static final String RENEW =
      "Renew the certificate and replace its file. It is reloaded within tls.cert_ttl, or at a restart";

  /** Heartbeats that were under way, also through relays, arrive within this time. */
  private static final Duration TRANSIT = Duration.ofSeconds(1);

  /** The time in which other peers are asked whether they hear a silent one. */
  private static final Duration INQUIRY = FindingMonitor.PERIOD.multipliedBy(2);

  /** The time within which connections fail after a firewall has begun to drop their packets. */
  private static final Duration ERROR_DELAY = Duration.ofSeconds(12);

  private record Break(Member from, Member to, Cause cause, ConnectError error) {
    boolean joins(Member one, Member other) {
      return (from.equals(one) && to.equals(other)) || (from.equals(other) && to.equals(one));
    }

    Finding.Link link() {
      return new Finding.Link(from.id(), to.id());
    }
  }

  private record Key(Cause cause, Member peer) {}

  private final Facts facts;

  LinkRules(Facts facts) {
    this.facts = facts;
  }

  List<Finding> findings() {
    var breaks = reportedBreaks();
    var findings = new ArrayList<Finding>();
    for (var member : facts.members()) {
      if (!member.isHeard() && isSettled(member)) {
        explainSilence(member, breaks, findings);
      }
    }
    var groups = new LinkedHashMap<Key, List<Break>>();
    for (var one : breaks) {
      groups
          .computeIfAbsent(new Key(one.cause(), culprit(one, breaks)), _ -> new ArrayList<>())
          .add(one);
    }
    groups.forEach((key, group) -> findings.add(describe(key.cause(), key.peer(), group)));
    return findings;
  }

  private List<Break> reportedBreaks() {
    var breaks = new ArrayList<Break>();
    for (var observation : facts.observations()) {
      for (var contact : observation.contacts()) {
        var from = facts.member(observation.peer()).orElse(null);
        var to = facts.member(contact.peer()).orElse(null);
        var error = contact.error();
        // A peer that has just returned was silent when the observation was made.
        if (from != null
            && to != null
            && error != null
            && (contact.heard() || !to.isHeard() || postdates(observation, to))) {
          var cause = causeOf(error, observation);
          if (cause != Cause.LINK_BLOCKED || runs(to)) {
            breaks.add(new Break(from, to, cause, error));
          }
        }
      }
    }
    return breaks;
  }

  private static Cause causeOf(ConnectError error, Observation from) {
    return switch (error.kind()) {
      case REFUSED, UNREACHABLE, CLOSED, NOT_ADMITTED -> Cause.LINK_BLOCKED;
      case UNRESOLVED -> Cause.NAME_UNRESOLVED;
      case STRANGER -> Cause.STRANGER_AT_ADDRESS;
      case WRONG_KEY -> Cause.WRONG_API_KEY;
      case CERTIFICATE_EXPIRED -> Cause.CERTIFICATE_EXPIRED;
      case CERTIFICATE_UNTRUSTED -> Cause.CERTIFICATE_UNTRUSTED;
      case OWN_CERTIFICATE_REJECTED ->
          from.hasExpiredCertificate() ? Cause.CERTIFICATE_EXPIRED : Cause.CERTIFICATE_UNTRUSTED;
    };
  }

  /** Returns true if the observer has had time to notice the member's last stop or return. */
  private boolean postdates(Observation observation, Member member) {
    return noticeTime().plusMillis(observation.ageMillis()).compareTo(member.contactAge()) < 0;
  }

  private Duration noticeTime() {
    return facts.silenceLimit().plus(TRANSIT);
  }

  private boolean runs(Member member) {
    return member.isHeard()
        || facts.observations().stream()
            .anyMatch(one -> postdates(one, member) && one.hears(member.id()));
  }

  /** Returns true once a silence has lasted so long that waiting would tell nothing more. */
  private boolean isSettled(Member member) {
    var age = member.contactAge();
    return age.compareTo(noticeTime().plus(INQUIRY)) >= 0
        && (member.error() != null || age.compareTo(ERROR_DELAY) >= 0);
  }

  private void explainSilence(Member member, List<Break> breaks, List<Finding> findings) {
    var self = facts.member(facts.self().value()).orElseThrow();
    if (!runs(member)) {
      if (breaks.stream().noneMatch(one -> one.to().equals(member))) {
        findings.add(down(member));
      }
    } else if (breaks.stream().noneMatch(one -> one.joins(member, self))) {
      var error = new ConnectError(ConnectError.Kind.UNREACHABLE, "no heartbeats arrive");
      breaks.add(new Break(member, self, Cause.LINK_BLOCKED, error));
    }
  }

  private Finding down(Member member) {
    var error = member.error();
    var detail = error == null ? member.uri() + " sends no heartbeats" : error.reason();
    if (error != null && error.kind() == ConnectError.Kind.UNREACHABLE) {
      return new Finding(
          Cause.PEER_UNREACHABLE,
          member.id(),
          List.of(),
          "%s is down or cut off: %s".formatted(member.name(), detail),
          "Check its machine and network, and that no firewall blocks its peer ports"
              + orDrain(member));
    }
    var remedy =
        hasMajority()
            ? "Restart it" + orDrain(member)
            : "Start a majority of the peers, and check the network between them. If they are lost for good,"
                + " restart a survivor with --reinit and without --bootstrap";
    if (error != null && error.kind() == ConnectError.Kind.CLOSED) {
      remedy += ". If it runs, check that cluster.p2p.enable_tls is the same on all peers";
    }
    return new Finding(
        Cause.PEER_DOWN,
        member.id(),
        List.of(),
        "%s is down: %s".formatted(member.name(), detail),
        remedy);
  }

  private boolean hasMajority() {
    var voters = facts.members().stream().filter(Member::isVoter).toList();
    return voters.stream().filter(Member::isHeard).count() > voters.size() / 2;
  }

  /** A drain needs a majority, and is no advice for a peer that runs. */
  private String orDrain(Member member) {
    return hasMajority() && !runs(member)
        ? ". If it is gone for good, run 'sampo drain %s'".formatted(member.id())
        : "";
  }

  private static Member culprit(Break one, List<Break> breaks) {
    var alike = breaks.stream().filter(other -> other.cause() == one.cause()).toList();
    long outgoing = alike.stream().filter(other -> other.from().equals(one.from())).count();
    long incoming = alike.stream().filter(other -> other.to().equals(one.to())).count();
    boolean isOwnFault =
        switch (one.error().kind()) {
          case UNRESOLVED, STRANGER, CERTIFICATE_EXPIRED -> false;
          case OWN_CERTIFICATE_REJECTED ->
              one.cause() == Cause.CERTIFICATE_EXPIRED || outgoing >= incoming;
          case REFUSED, UNREACHABLE, CLOSED, NOT_ADMITTED, WRONG_KEY, CERTIFICATE_UNTRUSTED ->
              outgoing > incoming;
        };
    return isOwnFault ? one.from() : one.to();
  }

  private Finding describe(Cause cause, Member peer, List<Break> group) {
    var first = group.getFirst();
    boolean isTarget = first.to().equals(peer);
    var others =
        names(
            group.stream()
                .filter(one -> one.to().equals(peer) == isTarget)
                .map(one -> isTarget ? one.from() : one.to()));
    var reason = first.error().reason();
    record Text(String state, String remedy) {}
    var text =
        switch (first.error().kind()) {
          case REFUSED, UNREACHABLE, CLOSED, NOT_ADMITTED ->
              new Text(
                  "runs, but the link %s is blocked: %s"
                      .formatted(
                          isTarget ? "to it from " + others : "from it to " + others, reason),
                  "Open both peer ports in that direction: check firewalls, network policies and routes");
          case UNRESOLVED ->
              new Text(
                  "has a name that does not resolve on %s: %s".formatted(others, reason),
                  "Repair the DNS record or its --uri, and start the peer if it is stopped. If it has a"
                      + " new --uri, give it a ready peer as --bootstrap"
                      + orDrain(peer));
          case STRANGER ->
              new Text(
                  "has a stranger at its address: " + reason,
                  "Check the name service, each peer's --uri and cluster.p2p.enable_tls, and start the peer at its address"
                      + orDrain(peer));
          case WRONG_KEY ->
              new Text(
                  "has a different API key than " + others,
                  "Give all peers the same service.api_key. To change it, first add the new one as service.alt_api_key");
          case CERTIFICATE_EXPIRED ->
              new Text(
                  "has an expired certificate: " + reason,
                  RENEW + ". If it is valid, check the clocks");
          case CERTIFICATE_UNTRUSTED, OWN_CERTIFICATE_REJECTED ->
              new Text(
                  isTarget == (first.error().kind() == ConnectError.Kind.CERTIFICATE_UNTRUSTED)
                      ? "has a certificate that is not trusted by " + others
                      : "does not trust the certificate of " + others,
                  "Issue each peer's tls.cert from a CA that is in every peer's tls.ca_cert, and check the clocks");
        };
    return new Finding(
        cause,
        peer.id(),
        group.stream().map(Break::link).toList(),
        peer.name() + " " + text.state(),
        text.remedy());
  }

  private static String names(Stream<Member> members) {
    var ids = members.map(member -> member.id().value()).sorted().map(String::valueOf).toList();
    return (ids.size() == 1 ? "peer " : "peers ") + String.join(", ", ids);
  }
}
