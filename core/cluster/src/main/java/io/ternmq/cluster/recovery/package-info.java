/** Copies log data from other replicas: for a new replica, a lagging one, or a corrupt range. */
@NullMarked
package io.ternmq.cluster.recovery;

import org.jspecify.annotations.NullMarked;
