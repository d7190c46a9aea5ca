/** Translates the forms of feature level 2, which version 0.1 reads and writes. */
@NullMarked
package io.ternmq.pubsub.legacy;

import org.jspecify.annotations.NullMarked;
