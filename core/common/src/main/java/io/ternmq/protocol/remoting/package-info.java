/**
 * The codec for RocketMQ's remoting protocol.
 * <pre>
 *   ByteBuf ── RemotingFrameDecoder ──► RemotingFrame ── SendRequest, PullRequest, or get(name) ──► a command
 *   a response ── RemotingFrameEncoder ──► ByteBuf
 * </pre>
 * The client chooses a JSON or binary header, and the response uses the same format. This is the only package of the
 * module that uses Netty's buffers. Start at {@link io.ternmq.protocol.remoting.RemotingFrameDecoder}, which shows the
 * frame layout.
 */
@NullMarked
package io.ternmq.protocol.remoting;

import org.jspecify.annotations.NullMarked;
