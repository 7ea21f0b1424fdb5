package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BucketLibrariesTest {
  /** Describes a bucket in each cloud. When it is run, it opens one of them. */
  public static final class Probe implements Runnable {
    private final URI endpoint = URI.create("http://127.0.0.1");
    private final List<BucketSettings> buckets =
        List.of(
            new GcsBucketSettings("b", "", new GcsCredentials.Anonymous(), endpoint),
            new AzureBucketSettings("a", "b", "", new AzureCredentials.SasToken(""), endpoint));

    public Probe() {}

    @Override
    public void run() {
      buckets.getFirst().open(HttpConnector.DEFAULT, SystemScheduler.INSTANCE);
    }
  }

  /** Loads the classes of this package again, and records which classes they need. */
  private static final class RecordingLoader extends ClassLoader {
    final List<String> requested = new ArrayList<>();

    RecordingLoader() {
      super(BucketLibrariesTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      requested.add(name);
      if (!name.startsWith(BucketSettings.class.getPackageName())) {
        return super.loadClass(name, resolve);
      }
      try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        var code = in.readAllBytes();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  @Test
  void theLibrariesOfACloudAreLoadedOnlyWhenItsStoreIsOpened() throws Exception {
    var loader = new RecordingLoader();

    var probe = (Runnable) loader.loadClass(Probe.class.getName()).getConstructor().newInstance();
    assertThat(loader.requested).noneMatch(name -> name.matches("com.(azure|google).*"));

    probe.run();
    assertThat(loader.requested)
        .anyMatch(name -> name.startsWith("com.google"))
        .noneMatch(name -> name.startsWith("com.azure"));
  }
}
