/**
 * The context shared by request handlers: access to the broker and its readers, and delivery of results to the client.
 * Start at {@link io.ternmq.remoting.context.RemotingContext}.
 */
@NullMarked
package io.ternmq.remoting.context;

import org.jspecify.annotations.NullMarked;
