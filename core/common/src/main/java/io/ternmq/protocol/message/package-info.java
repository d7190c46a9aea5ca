/**
 * The message record format. The log stores the same bytes that RocketMQ clients decode from a pull response, so no
 * conversion is needed. This package only reads and writes Agrona buffers and does no I/O.
 * <pre>
 *   send request ── MessageFields ──► MessageRecordEncoder ──► record with placeholders
 *   record with placeholders ── MessageRecordPlaceholders (the log) ──► record
 *   record ──► MessageRecord (flyweight) ──► topic, body, properties (PropertyScanner)
 * </pre>
 * Start at {@link io.ternmq.protocol.message.MessageRecordLayout}, which shows the byte layout.
 */
@NullMarked
package io.ternmq.protocol.message;

import org.jspecify.annotations.NullMarked;
