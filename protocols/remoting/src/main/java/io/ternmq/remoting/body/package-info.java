/**
 * The JSON request and response bodies of the remoting protocol.
 *
 * <p>A response body serializes itself ({@link io.ternmq.remoting.body.JsonBody}); a request body is parsed into a
 * record. Parsing ignores unknown fields and is strict otherwise
 * ({@link io.ternmq.remoting.body.BodyFormatException}). RocketMQ's clients use non-standard JSON in which a map key
 * may be an object; {@link io.ternmq.remoting.body.JsonObjectBody} can write it.
 */
@NullMarked
package io.ternmq.remoting.body;

import org.jspecify.annotations.NullMarked;
