/**
 * {@code ./dev faults lifetime}: takes collections through seeded random lives on real servers, and
 * compares them with a model after every step. It knows the product only by its REST API, its
 * commands and its manual.
 */
@NullMarked
package io.sampo.lifetime;

import org.jspecify.annotations.NullMarked;
