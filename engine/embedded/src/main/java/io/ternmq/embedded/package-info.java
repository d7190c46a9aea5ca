/**
 * The embedded engine: one shard in the application's process, without sockets. Start at
 * {@link io.ternmq.embedded.EmbeddedProvider}.
 * <pre>
 *   application thread        shard thread              reader threads
 *   record encoded ──────►    appended, committed
 *   waits              ◄──    receipt
 *   receive            ──►    leased             ──►    read from the log, future completed
 * </pre>
 *
 * <p>Application threads never touch a file, because an interrupt would close the channel for all threads. Callbacks
 * that applications attach to futures run on a dedicated thread, so they cannot block the shard.
 */
@NullMarked
package io.ternmq.embedded;

import org.jspecify.annotations.NullMarked;
