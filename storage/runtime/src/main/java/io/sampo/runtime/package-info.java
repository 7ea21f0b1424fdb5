/**
 * Futures, time, retries, JSON mappers, bytes and text. A class belongs here if it has two users
 * and needs only the JDK, Jackson and SLF4J (decision 0060). It must not know any subsystem. Start
 * with {@link Scheduler}.
 */
@NullMarked
package io.sampo.runtime;

import org.jspecify.annotations.NullMarked;
