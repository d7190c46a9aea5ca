/**
 * Replicates a shard's log with Raft. An entry is committed once a quorum has it on disk; the leader serves clients.
 * <pre>
 *  leader     shard decides → seals its entries → {@link io.ternmq.cluster.replica.Replica#commit} → Ratis: fsync by a quorum → log, responses
 *  follower                                        Ratis: committed → {@link io.ternmq.cluster.replica.Replica} validates, writes, indexes, applies
 * </pre>
 * Start at {@link io.ternmq.cluster.ClusterNode}. Apache Ratis handles elections, replication and membership, and is
 * not visible outside this module. The shard's log contains only committed entries, so it is never rolled back. A
 * <i>batch</i> is the payload of a Raft log entry.
 */
@NullMarked
package io.ternmq.cluster;

import org.jspecify.annotations.NullMarked;
