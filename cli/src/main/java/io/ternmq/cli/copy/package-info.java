/**
 * Copies a queue to another engine. The copy has no state outside the target: each message there names its origin, so
 * a later run reads what is there and adds the rest. Names are in their stored form. Start at
 * {@link io.ternmq.cli.copy.QueueCopy}.
 */
@NullMarked
package io.ternmq.cli.copy;

import org.jspecify.annotations.NullMarked;
