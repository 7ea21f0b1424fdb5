package io.sampo.cluster.data.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectionFolderMigrationTest {
  @TempDir Path storage = Path.of(".");

  private CatalogState state = CatalogState.EMPTY;

  private CollectionEntry create(String name) {
    var change =
        CatalogStateMachine.decide(state, MetadataFixtures.collection(name, null), Long.MAX_VALUE)
            .change(new UUID(0, state.index()));
    state = CatalogStateMachine.evolve(state, change);
    return state.resolve(name).orElseThrow();
  }

  private void writeEarlier(String folder, String content) throws IOException {
    var collection = PortableFileNames.resolve(storage, "collections/" + folder);
    Files.writeString(Files.createDirectories(collection.resolve("0")).resolve("data"), content);
    Files.writeString(collection.resolve(CollectionInfoFileWriter.CONFIG), "{}");
  }

  private Path data(CollectionEntry entry) {
    return new ShardFolders(storage).of(entry, new ShardId(0)).resolve("data");
  }

  private void migrate() {
    CollectionFolderMigration.run(new ShardFolders(storage), state);
  }

  @Test
  void everyEarlierFolderIsFoundAlsoWhenTheMigrationIsRepeated() throws IOException {
    for (var name : List.of("books", "Books", "b\u00fccher", "end.", ".", "..")) {
      writeEarlier(create(name).name(), name);
    }
    var tooLong = create("x".repeat(201));
    writeEarlier(tooLong.uuid().toString(), tooLong.name());

    migrate();
    migrate();

    state.collections().forEach((name, entry) -> assertThat(data(entry)).hasContent(name));
    assertThat(storage.resolve("collections/books/0/data")).exists();
  }

  @Test
  void aFolderThatAnotherSpellingAlsoFindsStaysWithItsCollection() throws IOException {
    var plain = create("books");
    var other = create("Books");
    writeEarlier("books", "books");
    Files.createSymbolicLink(storage.resolve("collections/Books"), Path.of("books"));

    CollectionFolderMigration.run(new ShardFolders(storage), state);

    assertThat(data(plain)).hasContent("books");
    assertThat(data(other)).doesNotExist();
  }

  @Test
  void aCollectionNamedLikeTheFolderOfAnotherDoesNotTakeIt() throws IOException {
    var owner = create("Books");
    writeEarlier("Books", "Books");
    migrate();

    var namesake = create(PortableFileNames.portable("Books"));
    migrate();

    assertThat(data(owner)).hasContent("Books");
    assertThat(data(namesake)).doesNotExist();
  }

  @Test
  void theFolderOfACollectionThatIsNotYetInTheCatalogIsMigrated() throws IOException {
    writeEarlier("Later", "Later");

    migrate();

    assertThat(data(create("Later"))).hasContent("Later");
  }
}
