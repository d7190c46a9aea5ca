// Partitions are shown by their number in the topic. The field `partition` is only the index within a shard.

/** A shard whose leader runs version 0.1 reports no numbers. */
export const partitionOf = ({ partitionNumber, partition, broker }) => String(partitionNumber ?? (broker ? broker + '/' + partition : partition));

/** The values for a text that names a partition and an offset. */
export const placeOf = (row) => ({ partition: partitionOf(row), offset: row.offset });

/** The query that limits a topic's messages to a row's partition. */
export const onlyPartition = ({ partitionNumber, partition, broker }) => (partitionNumber === undefined ? { partition, broker } : { number: String(partitionNumber) });

export const byNumber = (rows) => [...rows].sort((one, other) => (one.partitionNumber ?? 0) - (other.partitionNumber ?? 0));
