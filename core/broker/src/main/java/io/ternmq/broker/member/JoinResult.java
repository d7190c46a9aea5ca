package io.ternmq.broker.member;

/**
 * The effect of a heartbeat.
 *
 * @param changed whether a member joined or the group's topics changed
 * @param wantsSubscriptions whether the client must send its full subscriptions next time
 */
public record JoinResult(boolean changed, boolean wantsSubscriptions) {}
