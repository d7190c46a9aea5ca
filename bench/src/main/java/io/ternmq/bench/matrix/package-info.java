/** The load of {@code bench/run matrix}: each {@link Row} is a feature, and each {@link Column} an interface. */
@NullMarked
package io.ternmq.bench.matrix;

import org.jspecify.annotations.NullMarked;
