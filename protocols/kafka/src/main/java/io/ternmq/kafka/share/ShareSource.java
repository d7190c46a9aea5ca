package io.ternmq.kafka.share;

import io.ternmq.node.messaging.TopicPartitions;
import java.util.List;
import java.util.Map;

/**
 * A topic from which a fetch acquires records.
 *
 * @param byShard the session's partitions that this broker serves
 */
record ShareSource(TopicPartitions topic, boolean isCompacted, Map<Integer, List<SharePartition>> byShard) {}
