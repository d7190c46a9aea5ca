/**
 * Send requests. Single sends to the same partition that are queued at the same time are merged into one
 * SEND_BATCH_MESSAGE. A send that is not merged goes out as SEND_MESSAGE_V2. Start at
 * {@link io.ternmq.client.send.SendClient}.
 */
@NullMarked
package io.ternmq.client.send;

import org.jspecify.annotations.NullMarked;
