/** Sends, receives and settles messages across shards by forwarding HTTP requests. */
@NullMarked
package io.ternmq.http.shards;

import org.jspecify.annotations.NullMarked;
