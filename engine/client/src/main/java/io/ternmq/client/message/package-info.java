/**
 * Converts messages between the API and RocketMQ's wire format: properties, body compression and records.
 * <pre>
 *   OutgoingMessage ──► PropertiesText, Bodies ──► a send request
 *   a record        ──► RecordReader           ──► StoredMessage, with an Origin
 * </pre>
 */
@NullMarked
package io.ternmq.client.message;

import org.jspecify.annotations.NullMarked;
