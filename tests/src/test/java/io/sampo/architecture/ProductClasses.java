package io.sampo.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The product's compiled classes, without generated ones, imported once for all tests. */
final class ProductClasses {
  static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages(
              "io.sampo.runtime",
              "io.sampo.storage",
              "io.sampo.shard",
              "io.sampo.transfer",
              "io.sampo.cluster",
              "io.sampo.http",
              "io.sampo.grpc",
              "io.sampo.node",
              "io.sampo.junit");

  private ProductClasses() {}
}
