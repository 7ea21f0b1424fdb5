package io.sampo.cluster.monitoring.findings;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.wire.ConnectError;
import io.sampo.runtime.CertificateTerm;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one peer knows and its heartbeats do not carry. The field names are part of the wire format.
 *
 * @param ageMillis the time since the peer has made it
 * @param contacts the members that it does not hear, or hears but cannot connect to
 * @param diskError why writes to its disk fail
 * @param expiries its certificates that have expired or soon will, by its own clock
 * @param keyless the members that it hears, and that lack its API key
 */
record Observation(
    long peer,
    long ageMillis,
    List<Contact> contacts,
    @Nullable String diskError,
    List<Expiry> expiries,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> keyless) {

  /** How long before a certificate expires the warning begins. */
  static final Duration NOTICE = Duration.ofDays(14);

  record Contact(long peer, boolean heard, @Nullable ConnectError error) {}

  record Expiry(String certificate, long atMillis, boolean past) {}

  Observation {
    contacts = contacts == null ? List.of() : contacts;
    expiries = expiries == null ? List.of() : expiries;
    keyless = keyless == null ? List.of() : keyless;
  }

  /** Returns this peer's own observation. */
  static Observation of(
      PeerId self,
      List<Member> members,
      @Nullable String diskError,
      List<CertificateTerm> certificates,
      Instant now) {
    var contacts = new ArrayList<Contact>();
    for (var member : members) {
      if (!member.isHeard() || member.health().contact() == PeerHealth.Contact.ONE_WAY) {
        contacts.add(new Contact(member.id().value(), member.isHeard(), member.error()));
      }
    }
    var expiries = new ArrayList<Expiry>();
    for (var term : certificates) {
      if (term.notAfter().isBefore(now.plus(NOTICE))) {
        expiries.add(
            new Expiry(term.name(), term.notAfter().toEpochMilli(), now.isAfter(term.notAfter())));
      }
    }
    var keyless =
        members.stream()
            .filter(member -> member.isHeard() && member.lacksKey())
            .map(member -> member.id().value())
            .toList();
    return new Observation(self.value(), 0, contacts, diskError, expiries, keyless);
  }

  boolean reportsNothing() {
    return contacts.isEmpty() && diskError == null && expiries.isEmpty() && keyless.isEmpty();
  }

  boolean hears(PeerId other) {
    return contacts.stream()
        .allMatch(contact -> contact.peer() != other.value() || contact.heard());
  }

  boolean hasExpiredCertificate() {
    return expiries.stream().anyMatch(Expiry::past);
  }

  Observation after(Duration time) {
    return new Observation(
        peer, ageMillis + time.toMillis(), contacts, diskError, expiries, keyless);
  }
}
