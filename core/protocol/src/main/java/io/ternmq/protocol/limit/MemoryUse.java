package io.ternmq.protocol.limit;

/** The categories of the memory budget. Each has a reserved part of the budget, so that none can starve another. */
public enum MemoryUse {
    /** Persistent state, reloaded at every start. */
    METADATA(12, "topics, groups, offsets, stored settings, persistent sessions and retained messages"),
    /** Persistent producer state that expires. */
    TRANSACTIONS(3, "pending transactions and deduplication ids"),
    /** Delivery state for each group and partition. */
    LEASES(5, "unacknowledged messages and partitions being consumed"),
    /** The fixed cost of each open connection or stream. */
    CONNECTIONS(8, "connections"),
    /** The fixed cost of MQTT connections, when it is borrowed from the unused reserves of the other categories. */
    BORROWED(0, "connections"),
    /** Non-persistent state registered by a connected client. */
    SUBSCRIPTIONS(4, "subscriptions, group members and wills"),
    /** Long polls. */
    WAITING(4, "waiting requests"),
    /** Inbound bytes, until the response is sent. */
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

    public String description() {
        return description;
    }
}
