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
        "2026-07-09T09:05:00\u221205:00",
        "2026-07-09 19:35 UTC+5:30",
        "2026-07-09 10:35 -03:30",
        "2026-07-09 16:05 Europe/Berlin",
        "2026-07-09 10:05 america/new_york",
        "2026-07-09 10:05 in New York",
        "2026-07-09 10:05 America/Port-au-Prince",
        "2026-07-09 16:05 CEST",
        "2026-07-09 16:05 Etc/GMT-2",
        "2026-07-09T16:05+02:00[Europe/Berlin]",
        "2026-07-09T14:05Z[UTC]",
        "2026-07-09T16:05[Europe/Berlin]",
        "2026-07-09 14:05:00 +0000 UTC",
        "2026/7/9 2:05 PM UTC",
        "2026-07-09-14-05-00 UTC",
        "20260709T140500Z",
        "20260709T1605+0200",
        "202607091405 UTC",
        "9.7.2026 14.05 UTC",
        "Thu, 09 Jul 2026 14:05:00 GMT",
        "Thu Jul  9 14:05:00 UTC 2026",
        "Thu Jul 9 16:05:00 2026 +0200",
        "Thu 09 Jul 2026 02:05:00 PM UTC",
        "Thu Jul 09 2026 16:05:00 GMT+0200 (Central European Summer Time)",
        "09/Jul/2026:14:05:00 +0000",
        "July 9th, 2026 at 7:05\u202fa.m. PDT",
        "9 July 14:05 UTC",
        "14:05 UTC on July 9",
        "yesterday at 14:05 UTC",
        "21h55m ago",
        "21 hours and 55 minutes ago",
        "1315 Minutes Ago",
        "-1315m",
        "now - 78900s",
        "1783605900",
        "@1783605900",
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
    "an hour ago, 2026-07-10T11:00:00Z",
    "half an hour ago, 2026-07-10T11:30:00Z",
    "1.5 days ago, 2026-07-09T00:00:00Z",
    "11:59:58.25Z, 2026-07-10T11:59:58.250Z",
    "today 12am UTC, 2026-07-10T00:00:00Z",
    "yesterday noon UTC, 2026-07-09T12:00:00Z",
    "2026-07-09 UTC, 2026-07-09T00:00:00Z",
    "2026-07-09T14Z, 2026-07-09T14:00:00Z",
    "Dec 31 23:00 UTC, 2025-12-31T23:00:00Z",
    "06/30/2026 10:00 UTC, 2026-06-30T10:00:00Z",
    "30/06/2026 10:00 UTC, 2026-06-30T10:00:00Z",
    "2026-01-09 06:00 PST, 2026-01-09T14:00:00Z",
    "1783605900123, 2026-07-09T14:05:00.123Z"
  })
  void readsRelativeAndPartialTimes(String text, String expected) {
    assertThat(parse(text)).isEqualTo(at(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "2026-07-09 14:05, has no time zone, 2026-07-09T14:05:00+02:00 2026-07-09T14:05:00Z",
    "202607091405, has no time zone, 2026-07-09T14:05:00+02:00 2026-07-09T14:05:00Z",
    "yesterday 2pm, has no time zone, 2026-07-09T14:00:00+02:00 2026-07-09T14:00:00Z",
    "2025-10-26 02:30 Europe/Berlin, is ambiguous, 2025-10-26T02:30:00+02:00 2025-10-26T02:30:00+01:00",
    "2026-07-09 06:00 PST, is ambiguous, 2026-07-09T06:00:00-08:00 2026-07-09T06:00:00-07:00",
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

  @Test
  void doesNotGuessWhatACommaBeforeThreeDigitsMeans() {
    assertThatThrownBy(() -> MomentParser.parse("1,500 seconds ago", Instant.EPOCH, ZoneOffset.UTC))
        .hasMessageContaining("thousands or decimals");
  }
}
