package io.sampo.http.json.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupRequestReaderTest {
  private static BackupSchedule schedule(double interval) {
    return BackupRequestReader.schedule(
        new Json.Obj(
            Map.of(
                "interval_sec", new Json.Real(interval),
                "offset_sec", new Json.Real(0),
                "keep_last", new Json.Real(7))));
  }

  @Test
  void aScheduleAcceptsWholeFloatsAndNoOthers() {
    assertThat(schedule(3600)).isEqualTo(new BackupSchedule(List.of(), 3600, 0, 7, false));
    assertThatThrownBy(() -> schedule(3600.5)).isInstanceOf(JsonFormatException.class);
    assertThatThrownBy(() -> schedule(-1)).isInstanceOf(JsonFormatException.class);
  }
}
