/**
 * The context shared by request handlers: access to the broker and its readers, and delivery of results to the client.
 * Start at {@link io.ternmq.remoting.access.RemotingContext}.
 */
@NullMarked
package io.ternmq.remoting.access;

import org.jspecify.annotations.NullMarked;
