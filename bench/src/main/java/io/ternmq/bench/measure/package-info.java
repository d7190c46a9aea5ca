/** Shared by all tools: options, results as JSON lines, and process statistics from {@code /proc}. */
@NullMarked
package io.ternmq.bench.measure;

import org.jspecify.annotations.NullMarked;
