/** Runnable examples. Each takes the queue's address as its argument. */
@NullMarked
package io.ternmq.examples;

import org.jspecify.annotations.NullMarked;
