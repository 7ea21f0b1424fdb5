/** Tests of the dashboard, which drive headless Chromium against server processes. */
@NullMarked
package io.sampo.dashboard;

import org.jspecify.annotations.NullMarked;
