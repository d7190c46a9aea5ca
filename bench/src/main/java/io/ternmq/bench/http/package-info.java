/** HTTP send benchmarks: a lightweight client, run against the server and against a no-op responder. */
@NullMarked
package io.ternmq.bench.http;

import org.jspecify.annotations.NullMarked;
