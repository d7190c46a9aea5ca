/** The admin operations of several shards: which shards each one calls, and how their results are combined. */
@NullMarked
package io.ternmq.node.admin.merge;

import org.jspecify.annotations.NullMarked;
