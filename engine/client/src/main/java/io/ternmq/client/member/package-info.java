/**
 * Group membership: heartbeats to brokers, and notifications of membership changes. Start at
 * {@link io.ternmq.client.member.ClientRegistration}.
 */
@NullMarked
package io.ternmq.client.member;

import org.jspecify.annotations.NullMarked;
