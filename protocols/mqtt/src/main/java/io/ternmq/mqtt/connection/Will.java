package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishContent;

/**
 * The Will Message of a CONNECT.
 *
 * @param delayS the Will Delay Interval in seconds
 */
record Will(PublishContent content, long delayS) {}
