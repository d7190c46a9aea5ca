/** Traces messages with OpenTelemetry, without Spring. */
@NullMarked
package io.ternmq.examples.tracing;

import org.jspecify.annotations.NullMarked;
