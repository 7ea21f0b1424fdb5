package io.sampo.extension;

import static io.sampo.extension.Requests.collections;
import static io.sampo.extension.Requests.createCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.junit.Sampo;
import io.sampo.junit.SampoPeer;
import io.sampo.junit.WithSampo;
import io.sampo.junit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks when the extension's servers begin and end. */
@Tag("extended")
class LifecycleTest {
  /** The peers that the classes below were given. */
  private static final List<SampoPeer> SEEN = new ArrayList<>();

  @WithSampo(scope = Sampo.Scope.CLASS, reset = Sampo.Reset.EACH_CLASS)
  static class OwnServer {
    @BeforeAll
    static void store(Sampo sampo) {
      createCollection(sampo.peer(0), "birds");
      SEEN.add(sampo.peer(0));
    }

    @Nested
    class Inner {
      @Test
      void seesWhatTheOuterClassHasStored(Sampo sampo) {
        assertThat(collections(sampo.peer(0))).containsExactly("birds");
      }
    }
  }

  @WithSampo(reset = Sampo.Reset.EACH_CLASS)
  static class Annotated {
    @Test
    void stores(Sampo sampo) {
      createCollection(sampo.peer(0), "birds");
      SEEN.add(sampo.peer(0));
    }
  }

  static class Registered {
    @RegisterExtension static final Sampo SAMPO = Sampo.node().withReset(Sampo.Reset.EACH_CLASS);

    @Test
    void seesNothing() {
      assertThat(collections(SAMPO.peer(0))).isEmpty();
      SEEN.add(SAMPO.peer(0));
    }
  }

  @WithSampo(scope = Sampo.Scope.CLASS)
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class Constructed {
    Constructed(Sampo sampo) {
      assertThat(collections(sampo.peer(0))).isEmpty();
      createCollection(sampo.peer(0), "outer");
    }

    @Test
    @Disabled("JUnit constructs its instance anyway, which must not affect the next test")
    void isSkipped() {}

    @RepeatedTest(2)
    void seesItsOwnSetup(Sampo sampo) {
      assertThat(collections(sampo.peer(0))).containsExactly("outer");
    }

    @Nested
    class Inner {
      Inner(Sampo sampo) {
        createCollection(sampo.peer(0), "inner");
      }

      @RepeatedTest(2)
      void seesBothSetups(Sampo sampo) {
        assertThat(collections(sampo.peer(0))).containsExactlyInAnyOrder("outer", "inner");
      }
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class ConstructedOnce {
    @RegisterExtension
    static final Sampo SAMPO =
        Sampo.node().withScope(Sampo.Scope.CLASS).withReset(Sampo.Reset.EACH_CLASS);

    ConstructedOnce() {
      createCollection(SAMPO.peer(0), "birds");
    }

    @RepeatedTest(2)
    void seesTheSetup() {
      assertThat(collections(SAMPO.peer(0))).containsExactly("birds");
    }
  }

  /** Pauses its server, says so, and waits to be killed. */
  static final class Victim {
    public static void main(String[] arguments) throws IOException {
      Sampo.node().peer(0).pause();
      System.out.println("paused");
      System.out.println(System.in.read());
    }
  }

  @Test
  void theServerOfAClassServesItsNestedClassesAndThenEnds() {
    Jvms.runTests(OwnServer.class);

    assertThat(SEEN.getLast().isRunning()).isFalse();
    assertThat(SEEN.getLast().log()).as("a file in its folder").isEmpty();
  }

  @Test
  void classesWithEqualOptionsShareAServer() {
    Jvms.runTests(Annotated.class);
    var first = SEEN.getLast();
    Jvms.runTests(Registered.class);

    assertThat(SEEN.getLast()).isEqualTo(first);
    assertThat(first.log()).containsOnlyOnce("Main: Sampo ");
    first.kill();
  }

  @Test
  void aTestSeesWhatItsConstructorsHaveStored() {
    Jvms.runTests(Constructed.class);
    Jvms.runTests(ConstructedOnce.class);
  }

  @Test
  void aFailedStartShowsTheLog() {
    var sampo = Sampo.node().withSetting("service.max_request_size_mb", "plenty");

    assertThatThrownBy(sampo::restUri)
        .hasMessageContainingAll("exited with code", "Error: ", "plenty");
  }

  @Test
  void aFolderThatIsNoJdkIsNamed(@TempDir Path folder) throws IOException {
    var jvm = Jvms.prepare(Victim.class, "-Dsampo.java.home=" + folder).start();
    jvm.getOutputStream().close();

    try (var errors = jvm.errorReader()) {
      assertThat(errors.readAllAsString()).contains(folder + ", which is not a JDK 25");
    }
  }

  @Test
  void aKilledJvmLeavesNeitherAPausedServerNorItsFiles(@TempDir Path temporary, @TempDir Path home)
      throws IOException {
    var builder = Jvms.prepare(Victim.class, "-Djava.io.tmpdir=" + temporary);
    builder.environment().put("QDRANT__SERVICE__MAX_REQUEST_SIZE_MB", "meant for another server");
    var startup = Files.writeString(home.resolve("startup"), "exit 1");
    builder.environment().put("BASH_ENV", startup.toString());
    var jvm = builder.redirectErrorStream(true).start();
    var children = new ArrayList<ProcessHandle>();
    try (var output = jvm.inputReader()) {
      assertThat(output.lines().anyMatch("paused"::equals)).isTrue();
      jvm.descendants().forEach(children::add);
      assertThat(children).anyMatch(child -> command(child).endsWith("/java"));
      assertThat(temporary).isNotEmptyDirectory();

      jvm.toHandle().destroyForcibly();

      // A process that has ended has no command, even if nothing has reaped it yet.
      ServerProcess.poll(
          ServerProcess.LIMIT, () -> children.stream().allMatch(child -> command(child).isEmpty()));
      assertThat(children).map(LifecycleTest::command).containsOnly("");
      assertThat(temporary).isEmptyDirectory();
    } finally {
      jvm.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static String command(ProcessHandle process) {
    return process.info().command().orElse("");
  }
}
