package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.http.json.JsonPage;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JsonStreamTest {
  private static final String TEXT = "x".repeat(3 << 20);

  private static Reservation reservation(long budgetBytes) {
    return new MemoryBudget(budgetBytes, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
  }

  @Test
  void theTextOfAPageIsReserved() {
    var page = JsonPage.of(out -> out.writeString(TEXT));
    var memory = reservation(8 << 20);

    assertThat(new JsonStream(page, memory).text().utf8String()).isEqualTo('"' + TEXT + '"');
    assertThat(memory.bytes()).isGreaterThanOrEqualTo(TEXT.length());
    assertThatThrownBy(() -> new JsonStream(page, reservation(2 << 20)))
        .hasMessageStartingWith("Too large");
  }
}
