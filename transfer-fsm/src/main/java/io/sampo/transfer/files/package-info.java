/**
 * Copies the files of a replica from another peer, in throttled and checksummed chunks. Must not
 * depend on the catalog or the peer protocol. Start with {@link ReplicaFileCopier}.
 */
@NullMarked
package io.sampo.transfer.files;

import org.jspecify.annotations.NullMarked;
