package io.ternmq.protocol.limit;

import io.ternmq.admin.problem.LimitKind;

/** The categories of the memory budget. Each has a reserved part of the budget, so that none can starve another. */
public enum MemoryUse {
    /** Persistent state, reloaded at every start. */
    METADATA(12, LimitKind.MEMORY_METADATA),
    /** Persistent producer state that expires. */
    TRANSACTIONS(3, LimitKind.MEMORY_TRANSACTIONS),
    /** Delivery state for each group and partition. */
    LEASES(5, LimitKind.MEMORY_LEASES),
    /** The fixed cost of each open connection or stream. */
    CONNECTIONS(8, LimitKind.MEMORY_CONNECTIONS),
    /** The fixed cost of MQTT connections, when it is borrowed from the unused reserves of the other categories. */
    BORROWED(0, LimitKind.MEMORY_CONNECTIONS),
    /** Non-persistent state registered by a connected client. */
    SUBSCRIPTIONS(4, LimitKind.MEMORY_SUBSCRIPTIONS),
    /** Long polls. */
    WAITING(4, LimitKind.MEMORY_WAITING),
    /** Inbound bytes, until the response is sent. */
    REQUESTS(14, LimitKind.MEMORY_REQUESTS),
    /** Outbound messages, until their client has read or acknowledged them. */
    DELIVERIES(10, LimitKind.MEMORY_DELIVERIES);

    private final int reservedPercent;
    private final LimitKind limit;

    MemoryUse(int reservedPercent, LimitKind limit) {
        this.reservedPercent = reservedPercent;
        this.limit = limit;
    }

    int reservedPercent() {
        return reservedPercent;
    }

    LimitKind limit() {
        return limit;
    }
}
