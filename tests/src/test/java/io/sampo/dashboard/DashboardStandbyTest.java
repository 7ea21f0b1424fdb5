package io.sampo.dashboard;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the dashboard shows of a standby and of archives. */
@Tag("long")
class DashboardStandbyTest extends DashboardTestBase {
  @Test
  void showsLagAndArchivesAndALostSource() throws IOException {
    try (var source = SampoProcess.start(Files.createDirectory(folder.resolve("source")));
        var standby =
            SampoProcess.start(
                Files.createDirectory(folder.resolve("standby")),
                Map.of("QDRANT__REMOTES__EAST__URLS", source.url().toString()))) {
      source.call("PUT", "/collections/items", "{'vectors': {}}");
      source.call("PUT", "/collections/both", "{'vectors': {}}");
      standby.call("PUT", "/collections/both", "{'vectors': {}}");
      standby.call("PUT", "/standby", "{'remote': 'east'}");

      browser.open(standby.url(), "cluster");
      browser.page().shows("Standby of east", "following", "--export DIR --overwrite");
      browser.open(standby.url(), "health");
      browser.page().shows("The standby differs from east in both");
      browser.open(standby.url(), "backups");
      browser.page().shows("Archived changes", "current");
      source.kill();
      browser.open(standby.url(), "health");
      browser.page().shows("east cannot be followed");
    }
  }
}
