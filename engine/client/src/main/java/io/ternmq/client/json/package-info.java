/** Request and response bodies in JSON or RocketMQ's JSON dialect. */
@NullMarked
package io.ternmq.client.json;

import org.jspecify.annotations.NullMarked;
