/** A lending library that publishes its events as messages; see {@link io.ternmq.examples.library.Library}. */
@NullMarked
package io.ternmq.examples.library;

import org.jspecify.annotations.NullMarked;
