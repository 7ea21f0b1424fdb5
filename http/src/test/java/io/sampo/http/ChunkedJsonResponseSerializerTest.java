package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChunkedJsonResponseSerializerTest {
  private static final String TEXT = "x".repeat(3 << 20);

  private static Reservation reservation(long budgetBytes) {
    return new MemoryBudget(budgetBytes, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
  }

  @Test
  void theTextOfAPageIsReserved() {
    var page = JsonFragmentWriter.of(out -> out.writeString(TEXT));
    var memory = reservation(8 << 20);

    assertThat(new ChunkedJsonResponseSerializer(page, memory).text().utf8String())
        .isEqualTo('"' + TEXT + '"');
    assertThat(memory.bytes()).isGreaterThanOrEqualTo(TEXT.length());
    assertThatThrownBy(() -> new ChunkedJsonResponseSerializer(page, reservation(2 << 20)))
        .hasMessageStartingWith("Too large");
  }
}
