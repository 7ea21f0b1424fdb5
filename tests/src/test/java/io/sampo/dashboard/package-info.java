/**
 * Tests of the dashboard, which drive headless Chromium against server processes. Start with {@link
 * DashboardClusterTest}.
 */
@NullMarked
package io.sampo.dashboard;

import org.jspecify.annotations.NullMarked;
