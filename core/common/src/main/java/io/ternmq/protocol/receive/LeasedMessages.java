package io.ternmq.protocol.receive;

/**
 * Messages of one queue that were leased together.
 *
 * @param topic the requested topic or the group's retry topic
 * @param queueNo the shard-wide queue number
 * @param offsets ascending; must not be modified
 * @param attempts each message's delivery count, including this delivery; must not be modified
 * @param expired whether each message's last attempt ended because its lease expired; must not be modified
 * @param isOrdered whether the shard has read their ordering keys, and selected them in order
 */
@SuppressWarnings("ArrayRecordComponent") // passed on once, never compared
public record LeasedMessages(
        String topic, int queueId, int queueNo, long[] offsets, int[] attempts, boolean[] expired, boolean isOrdered) {}
