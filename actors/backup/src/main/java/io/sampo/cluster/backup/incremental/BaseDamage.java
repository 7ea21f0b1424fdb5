package io.sampo.cluster.backup.incremental;

/**
 * Why a base of an archive cannot be restored. Its components are a stored format.
 *
 * @param unreadable true if its descriptor is there but invalid, which stops all sweeps
 */
public record BaseDamage(String reason, boolean unreadable) {}
