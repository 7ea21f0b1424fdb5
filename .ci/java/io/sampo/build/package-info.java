/** Tools of the build. They are compiled with every module's tests, and know nothing of Sampo. */
@NullMarked
package io.sampo.build;

import org.jspecify.annotations.NullMarked;
