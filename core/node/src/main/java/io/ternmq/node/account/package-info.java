/** User accounts that are not stored in a shard, and the files that hold secrets. */
@NullMarked
package io.ternmq.node.account;

import org.jspecify.annotations.NullMarked;
