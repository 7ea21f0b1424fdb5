package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import io.sampo.cluster.wire.PeerCall;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins the names of the record components and enum constants that are written to files, to the
 * catalog's keys, to other peers or to another site. Jackson derives these names from the Java
 * names, so the compiler and the round-trip tests accept a rename that loses stored data.
 *
 * <p>Each line of {@code stored-names.txt} has a type and its external names. After a rename, keep
 * the old name with {@code @JsonProperty}. Edit a line only to add a name, or to rename the type.
 */
class StoredNamesTest {
  /** The types that are stored or sent as a whole, apart from the messages of a PeerCall. */
  private static final List<String> ROOTS =
      List.of(
          // Manifests, index files, summaries and the records of copies
          "ManifestJson",
          "Modifier",
          "FieldSchema.FieldType",
          "CollectionInfo.Status",
          "CopyRecord",
          // The Raft directory
          "Lineage",
          "JoiningPeerInitialState",
          "MetadataStore.Head",
          "MetadataStore.WrittenHead",
          "MetadataStore.StoredShard",
          "MetadataStateMachine.Snapshot",
          "RecentCommandOutcomes.Known",
          // Values of the catalog's keys
          "QuotaConfig",
          "ShardKeyPlacement",
          "Arrivals",
          "ArrivalRequest",
          "Deletion",
          "KeptDeletion",
          "KeptDeletion.Definition",
          "PossibleLoss",
          "StoreHandover",
          "StoredBackupSchedule.Definition",
          "StoredBackupSchedule.LastRun",
          "ScheduleSessions",
          "ArchiveSession",
          "ArchiveClaims.Vacuum",
          "ArchiveClaims.Announcements",
          "StandbyLink",
          "Selection",
          "Promotion",
          "StandbyRole",
          "Checkpoint",
          "SwitchoverPoint",
          // Snapshots, backups and archives
          "SnapshotHeader",
          "StagedSnapshots.Contents",
          "BackupDescriptor",
          "Chain",
          "ChunkCodec.Header",
          // Messages
          "ProfileDetail",
          "SourceRequest");

  /** Types that have a codec of their own, which a Recorded…Test pins, or are derived. */
  private static final Set<String> RECORDED =
      Set.of(
          "CollectionEntry",
          "CatalogLookup",
          "CollectionConfig",
          "FieldSchema",
          "Filter",
          "Rejection",
          "PointId",
          "JsonPath");

  private final Set<Type> visited = new HashSet<>();
  private final SortedSet<String> lines = new TreeSet<>();

  @Test
  void storedAndSentNamesAreAsRecorded() {
    var roots = ProductClasses.ALL.stream().filter(type -> ROOTS.contains(name(type))).toList();
    assertThat(roots).map(StoredNamesTest::name).containsExactlyInAnyOrderElementsOf(ROOTS);

    roots.forEach(root -> visit(root.reflect()));
    ProductClasses.ALL.get(PeerCall.class).getFieldsWithTypeOfSelf().stream()
        .map(JavaField::reflect)
        .forEach(call -> visit(call.getGenericType()));

    var file =
        Sources.root().resolve("tests/src/test/resources/io/sampo/architecture/stored-names.txt");
    var recorded = Sources.read(file).lines().toList();
    assertThat(Stream.concat(without("- ", recorded, lines), without("+ ", lines, recorded)))
        .as("differences from %s", file)
        .isEmpty();
  }

  private static Stream<String> without(
      String sign, Collection<String> all, Collection<String> removed) {
    return all.stream().filter(line -> !removed.contains(line)).map(line -> sign + line);
  }

  private void visit(Type type) {
    if (type instanceof ParameterizedType generic) {
      visit(generic.getRawType());
      Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
    } else if (type instanceof Class<?> plain
        && plain.getName().startsWith("io.sampo.")
        && plain != PeerCall.class
        && !RECORDED.contains(name(plain))
        && visited.add(plain)) {
      visitProductType(plain);
    }
  }

  private void visitProductType(Class<?> type) {
    var fields = Stream.of(type.getDeclaredFields());
    if (type.isEnum()) {
      addLine(type, fields.filter(Field::isEnumConstant).map(StoredNamesTest::externalName));
    } else if (type.isRecord()) {
      var components = fields.filter(field -> !Modifier.isStatic(field.getModifiers())).toList();
      addLine(type, components.stream().map(StoredNamesTest::externalName));
      components.forEach(component -> visit(component.getGenericType()));
      // A request names its response as the type argument of its interface.
      Stream.of(type.getGenericInterfaces())
          .filter(ParameterizedType.class::isInstance)
          .forEach(this::visit);
    } else if (type.isSealed()) {
      addLine(
          type,
          Stream.ofNullable(type.getAnnotation(JsonSubTypes.class))
              .flatMap(subtypes -> Stream.of(subtypes.value()))
              .map(JsonSubTypes.Type::name));
      Stream.of(type.getPermittedSubclasses()).forEach(this::visit);
    }
  }

  private void addLine(Class<?> type, Stream<String> names) {
    var joined = names.sorted().collect(Collectors.joining(" "));
    if (!joined.isEmpty()) {
      lines.add(name(type) + ": " + joined);
    }
  }

  private static String externalName(Field field) {
    var property = field.getAnnotation(JsonProperty.class);
    return property == null || property.value().isEmpty() ? field.getName() : property.value();
  }

  private static String name(JavaClass type) {
    return withoutPackage(type.getName());
  }

  private static String name(Class<?> type) {
    return withoutPackage(type.getName());
  }

  private static String withoutPackage(String binaryName) {
    return binaryName.substring(binaryName.lastIndexOf('.') + 1).replace('$', '.');
  }
}
