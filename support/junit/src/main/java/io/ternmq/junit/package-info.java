/** Gives each test an in-memory queue with a manual clock; see {@link io.ternmq.junit.WithTernMQ}. */
@NullMarked
package io.ternmq.junit;

import org.jspecify.annotations.NullMarked;
