/**
 * Send requests. Single sends to the same partition that wait for the event loop together share one
 * SEND_BATCH_MESSAGE. A lone send goes out as SEND_MESSAGE_V2. Start at
 * {@link io.ternmq.client.send.SendClient}.
 */
@NullMarked
package io.ternmq.client.send;

import org.jspecify.annotations.NullMarked;
