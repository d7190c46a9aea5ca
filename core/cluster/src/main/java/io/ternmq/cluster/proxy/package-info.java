/** Forwards client connections to a shard's leader byte for byte. */
@NullMarked
package io.ternmq.cluster.proxy;

import org.jspecify.annotations.NullMarked;
