/** Requests between nodes other than Raft replication: their encoding, client and server. */
@NullMarked
package io.ternmq.cluster.peer;

import org.jspecify.annotations.NullMarked;
