/** A shop on Quarkus, whose queue is in its database. */
@NullMarked
package io.ternmq.examples.quarkus;

import org.jspecify.annotations.NullMarked;
