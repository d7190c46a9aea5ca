package io.ternmq;

/**
 * The backlog of one fair key in a group; see {@link GroupSettings#fairBy(String)}.
 *
 * @param key the header's value; empty for the messages without it. A value above 128 characters is shortened
 * @param lag the unacknowledged messages that the group has found so far, including those in flight
 * @param inFlight the messages that consumers hold
 */
public record FairKey(String key, long lag, int inFlight) {}
