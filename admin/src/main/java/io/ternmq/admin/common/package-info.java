/**
 * What the implementations of the admin interface share: jobs, page limits, metrics, and the rules for scans, searches,
 * traces, resets, dead letters, definitions and issues.
 */
@NullMarked
package io.ternmq.admin.common;

import org.jspecify.annotations.NullMarked;
