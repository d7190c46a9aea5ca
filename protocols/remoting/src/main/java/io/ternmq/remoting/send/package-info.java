/**
 * The produce path. The expensive per-message work (scanning properties, checksumming, encoding the record) runs on
 * the connection's event loop. The shard fills in the remaining fields and commits.
 */
@NullMarked
package io.ternmq.remoting.send;

import org.jspecify.annotations.NullMarked;
