/** Starts TernMQ and its peers, runs the same load against each in turn, and prints how they compare. */
@NullMarked
package io.ternmq.bench.compare;

import org.jspecify.annotations.NullMarked;
