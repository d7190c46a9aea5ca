/** Messaging and administration above the shards. */
@NullMarked
package io.ternmq.node;

import org.jspecify.annotations.NullMarked;
