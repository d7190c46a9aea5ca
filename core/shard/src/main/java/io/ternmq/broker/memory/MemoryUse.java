package io.ternmq.broker.memory;

/** What memory is charged for. Each use has a reserved part of the budget, so that no use can starve another. */
public enum MemoryUse {
    /** Stored state that is loaded again at every start. */
    METADATA(12, "topics, groups, offsets, stored settings, persistent sessions and retained messages"),
    /** Stored state of sends that ends by itself. */
    TRANSACTIONS(3, "pending transactions and deduplication ids"),
    /** Delivery state for each group and partition. */
    LEASES(5, "unacknowledged messages and partitions being consumed"),
    /** The fixed cost of each open connection or stream. */
    CONNECTIONS(8, "connections"),
    /** State that a connected client registers and that is not stored. */
    SUBSCRIPTIONS(4, "subscriptions, group members and wills"),
    /** Long polls. */
    WAITING(4, "waiting requests"),
    /** Inbound bytes, until their request is answered. */
    REQUESTS(14, "requests in progress"),
    /** Outbound messages, until their client has read or acknowledged them. */
    DELIVERIES(10, "messages being delivered");

    private final int reservedPercent;
    private final String description;

    MemoryUse(int reservedPercent, String description) {
        this.reservedPercent = reservedPercent;
        this.description = description;
    }

    int reservedPercent() {
        return reservedPercent;
    }

    /** @return what is charged to it, in words for errors and logs */
    public String description() {
        return description;
    }
}
