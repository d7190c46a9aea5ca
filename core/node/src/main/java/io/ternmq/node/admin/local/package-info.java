/** The admin operations of one shard that this node leads. */
@NullMarked
package io.ternmq.node.admin.local;

import org.jspecify.annotations.NullMarked;
