package io.sampo.storage.payload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DatetimesTest {
  @Test
  void readsAllFormatsAsUtc() {
    var moments =
        List.of(
            "2024-01-01T10:00:00Z",
            "2024-01-01T10:00:00z",
            "2024-01-01t10:00:00+00:00",
            "2024-01-01T12:30:00+02:30",
            "2024-01-01T12:30:00+0230",
            "2024-01-01T05:00:00-05:00",
            "2024-01-01T05:00:00-05",
            "2024-01-01 10:00:00Z",
            "2024-01-01 10:00:00",
            "2024-01-01 10:00",
            "2024-01-01T10:00",
            "2024-01-01T10:00:00",
            "2024-01-01T10:00:00.0");
    assertThat(moments).allSatisfy(text -> is(text, "2024-01-01T10:00:00Z"));
    is("2024-02-29", "2024-02-29T00:00:00Z");
    is("1969-12-31T23:59:59.5Z", "1969-12-31T23:59:59.500Z");
  }

  @Test
  void readsWhatPeopleAndSpreadsheetsWrite() {
    var moments =
        List.of(
            "2024-1-5T9:05:00Z",
            "2024-01-05T9:5:0",
            "2024-1-5 9:05",
            "2024-01-05  09:05:00 UTC",
            "2024-01-05T09:05:00utc",
            "2024-01-05 11:05:00 +02:00",
            "2024-01-05 11:05:00 +02 00",
            "2024-01-05T04:05:00\u221205:00",
            "2024-01-05T09:05:00.0000000000Z",
            "2024-01-05T09:04:60Z",
            "+2024-01-05\u00a009:05:00",
            " 2024- 1- 5 9:05");
    assertThat(moments).allSatisfy(text -> is(text, "2024-01-05T09:05:00Z"));
    is("2024-1-5", "2024-01-05T00:00:00Z");
    is("2016-12-31T23:59:60.5Z", "2017-01-01T00:00:00.500Z");
    is("-0044-03-15", "-0044-03-15T00:00:00Z");
  }

  @Test
  void keepsMicrosecondsOfNanoseconds() {
    is("2024-01-01T10:00:00.12345678999999Z", "2024-01-01T10:00:00.123456Z");
    is("2024-01-01T10:00:00.123456789Z", "2024-01-01T10:00:00.123456Z");
    is("2024-01-01T10:00:00.12Z", "2024-01-01T10:00:00.120Z");
  }

  @Test
  void anythingElseIsNotADatetime() {
    assertThat(
            List.of(
                "",
                "abc",
                "2024",
                "2024-01",
                "2024-13-01",
                "2023-02-29",
                "2024-01-01T",
                "2024-01-01T10",
                "2024-01-01T24:00:00Z",
                "2024-01-01T10:60:00Z",
                "2024-01-01T10:00:00.Z",
                "2024-01-01T10:00:00ZZ",
                "2024-01-01T10:00:00+2:00",
                "2024-01-01X10:00:00Z",
                "2024-01-01T10:00:61Z",
                "2024-01-01T10:00:00+24:00",
                "2024-01-01T10:00:00+02:0",
                "2024-01-01T10:00:00 CET",
                "2024-001-01",
                "12024-01-01",
                "+300000-01-01",
                "01/02/2024",
                "5.1.2024"))
        .allSatisfy(text -> assertThat(Datetimes.parseMicros(text)).as(text).isEmpty());
  }

  private static void is(String text, String instant) {
    assertThat(Datetimes.parseMicros(text))
        .as(text)
        .hasValue(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(instant)));
  }
}
