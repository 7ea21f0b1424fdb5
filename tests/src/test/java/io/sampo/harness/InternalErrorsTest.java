package io.sampo.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InternalErrorsTest {
  @Test
  void reportsEachUndocumentedErrorOnce() {
    InternalErrors.note("GET /a", 500, "replica 1 is confused");
    InternalErrors.note("GET /b", 500, "replica 22 is confused");
    InternalErrors.note("GET /c", 503, "replica 1 is confused, but only for now");
    InternalErrors.note("GET /d", 500, "it is confused, and its leader is not established");

    assertThat(InternalErrors.drain())
        .filteredOn(line -> line.contains("confused"))
        .containsExactly("GET /a got 500: replica 1 is confused");
    assertThat(InternalErrors.drain()).noneMatch(line -> line.contains("confused"));
  }
}
