/** Long polling: a waiting consumer is an object, woken by the commit of a matching message. */
@NullMarked
package io.ternmq.shard.delivery;

import org.jspecify.annotations.NullMarked;
