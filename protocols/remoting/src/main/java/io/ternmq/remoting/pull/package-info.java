/**
 * Pull consumption. Data that is probably cached is read on the connection's event loop, the rest on reader threads.
 * Records are sent in their log format. A pull that finds nothing long-polls in the shard without holding a thread.
 */
@NullMarked
package io.ternmq.remoting.pull;

import org.jspecify.annotations.NullMarked;
