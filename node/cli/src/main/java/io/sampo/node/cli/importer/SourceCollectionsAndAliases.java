package io.sampo.node.cli.importer;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The content of a snapshot or storage folder.
 *
 * @param aliases empty if the files do not record aliases
 */
record SourceCollectionsAndAliases(
    List<FileBackedCollection> collections, Optional<Map<String, String>> aliases) {}
