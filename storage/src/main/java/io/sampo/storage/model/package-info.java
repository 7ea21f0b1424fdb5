/**
 * Points, filters, requests and responses: the single model that REST and gRPC map to. Plain data;
 * must not depend on files, actors or wire formats.
 */
@NullMarked
package io.sampo.storage.model;

import org.jspecify.annotations.NullMarked;
