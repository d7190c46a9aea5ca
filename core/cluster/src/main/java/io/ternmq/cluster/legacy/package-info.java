/** Detects the nodes of versions without feature levels, and works beside them. */
@NullMarked
package io.ternmq.cluster.legacy;

import org.jspecify.annotations.NullMarked;
