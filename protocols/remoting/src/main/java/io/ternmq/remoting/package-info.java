/**
 * Protocol adapter for RocketMQ's remoting protocol: translates requests to broker calls and results to responses.
 *
 * <p>Contains no messaging logic. Start at {@link io.ternmq.remoting.RemotingServer}; {@code RequestTable} maps request
 * codes to handlers. Subpackages: {@code connection} (I/O, limits, threads), {@code context} (access to the broker),
 * {@code gateway} (forwarding to leaders), {@code body} (JSON), and one per request family: {@code route},
 * {@code client}, {@code send}, {@code pull}, {@code lease}, {@code transaction}, {@code admin}.
 */
@NullMarked
package io.ternmq.remoting;

import org.jspecify.annotations.NullMarked;
