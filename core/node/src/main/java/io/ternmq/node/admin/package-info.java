/** Administration of all shards from any node, with authorization and audit. Start at {@link io.ternmq.node.admin.NodeAdmin}. */
@NullMarked
package io.ternmq.node.admin;

import org.jspecify.annotations.NullMarked;
