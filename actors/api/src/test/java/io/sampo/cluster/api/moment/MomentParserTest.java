package io.sampo.cluster.api.moment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MomentParserTest {
  private static final Instant NOW = Instant.parse("2026-07-10T12:00:00Z");
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-07-09T14:05:00Z",
        "2026-07-09t14:05z",
        " 2026-07-09  14:05 UTC ",
        "2026-07-09 14:05:00.000000 GMT",
        "2026-07-09 14:05:00,000+00",
        "2026-07-09T16:05+02:00",
        "2026-07-09 16:05:00 +0200",
        "2026-07-09 09:05-05",
        "2026-07-09 16:05 UTC+2",
        "2026-07-09 10:35 -03:30",
        "2026-07-09 16:05 Europe/Berlin",
        "2026-07-09 10:05 america/new_york",
        "2026-07-09 10:05 America/Port-au-Prince",
        "2026-07-09 16:05 Etc/GMT-2",
        "2026-07-09 7:05 America/Los_Angeles",
        "yesterday 14:05 UTC",
        "1315 Minutes Ago",
        "78900 seconds ago",
        "1783605900",
        "1783605900.0",
        "1783605900000",
        "1783605900000000",
        "1783605900000000000"
      })
  void readsOneMomentInEverySpelling(String text) {
    assertThat(parse(text)).isEqualTo(at("2026-07-09T14:05:00Z"));
  }

  @ParameterizedTest
  @CsvSource({
    "now, 2026-07-10T12:00:00Z",
    "1 hour ago, 2026-07-10T11:00:00Z",
    "2 weeks ago, 2026-06-26T12:00:00Z",
    "11:59:58.25Z, 2026-07-10T11:59:58.250Z",
    "today 00:00 UTC, 2026-07-10T00:00:00Z",
    "2026-07-09 UTC, 2026-07-09T00:00:00Z",
    "06/30/2026 10:00 UTC, 2026-06-30T10:00:00Z",
    "30/06/2026 10:00 UTC, 2026-06-30T10:00:00Z",
    "1783605900123, 2026-07-09T14:05:00.123Z"
  })
  void readsRelativeAndPartialTimes(String text, String expected) {
    assertThat(parse(text)).isEqualTo(at(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "2026-07-09 14:05, has no time zone, 2026-07-09T14:05:00+02:00 2026-07-09T14:05:00Z",
    "yesterday 14:00, has no time zone, 2026-07-09T14:00:00+02:00 2026-07-09T14:00:00Z",
    "2025-10-26 02:30 Europe/Berlin, is ambiguous, 2025-10-26T02:30:00+02:00 2025-10-26T02:30:00+01:00",
    "03/04/2026 10:00Z, is ambiguous, 2026-04-03T10:00:00Z 2026-03-04T10:00:00Z"
  })
  void offersChoicesInsteadOfGuessing(String text, String reason, String expected) {
    var unconfirmed = (Moment.Unconfirmed) parse(text);

    assertThat(unconfirmed.reason()).isEqualTo(reason);
    assertThat(String.join(" ", unconfirmed.choices().stream().map(Moment.Choice::text).toList()))
        .isEqualTo(expected);
    assertThat(unconfirmed.choices())
        .allSatisfy(choice ->
            assertThat(parse(choice.text())).isEqualTo(new Moment.At(choice.time().toInstant())));
  }

  @Test
  void asksForTheZoneEvenIfTheLocalOneIsUtc() {
    var moment = (Moment.Unconfirmed) MomentParser.parse("2026-07-09 14:05", NOW, ZoneOffset.UTC);

    assertThat(moment.choices().stream().map(Moment.Choice::label))
        .containsExactly("2026-07-09T14:05:00Z (UTC)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "soon",
        "10 minutes",
        "10",
        "ago",
        "2 months ago",
        "99999999999999999999 weeks ago",
        "1,500 seconds ago",
        "202607091405",
        "2026-07-09-14",
        "2026-07-09T14Z",
        "03/04/26 10:00 UTC",
        "2026-07-09 14:05 CET",
        "2026-07-09 2:05 pm",
        "monday 14:05 UTC",
        "2026-02-30 10:00 UTC",
        "2026-07-09 25:00 UTC",
        "2026-07-09 14:05 pm UTC",
        "2026-07-09 14:05 +25:00",
        "2026-07-09 14:05 +02 oops",
        "2026-07-09 14:05 15:00 UTC",
        "2026-07-09 14:05 Mars/Olympus",
        "2026-03-29 02:30 Europe/Berlin"
      })
  void rejectsWhatIsNoTime(String text) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("Cannot read the time '" + text + "'");
  }

  private static Moment parse(String text) {
    return MomentParser.parse(text, NOW, BERLIN);
  }

  private static Moment at(String time) {
    return new Moment.At(Instant.parse(time));
  }
}
