package io.ternmq.protocol.receive;

import io.ternmq.admin.common.FairPolicy;
import java.util.Map;

/**
 * How a group's messages are delivered. A consumer learns it with each delivery, because an operator can change it.
 *
 * @param ordering {@link Ordering#NONE} also if the messages are known to have no ordering keys
 * @param fairHeader the header whose values take turns; empty unless the group is fair
 * @param hasRates whether a fair key has a rate limit, which a delivery is charged for
 * @param limitsConcurrency whether a fair key has a concurrency limit
 */
public record DeliveryMode(Ordering ordering, String fairHeader, boolean hasRates, boolean limitsConcurrency) {
    public static final DeliveryMode PLAIN = new DeliveryMode(Ordering.NONE, "", false, false);

    /** The field of a POP response that tells TernMQ's client the header of a fair group. */
    public static final String FAIR_FIELD = "fair";

    /** The field of a POP response that tells TernMQ's client that a fair group has rate limits. */
    public static final String RATES_FIELD = "hasRates";

    public static final String CONCURRENCY_FIELD = "limitsConcurrency";

    /**
     * The field of a POP request that asks for {@link Ordering#KEYS}. In the response, it says whether the messages may
     * have ordering keys; a server that ignores the request omits it.
     */
    public static final String KEYS_FIELD = "byKey";

    /** @param attributes of the group */
    public static DeliveryMode of(Ordering ordering, Map<String, String> attributes) {
        String header = attributes.getOrDefault(FairPolicy.HEADER, "");
        return new DeliveryMode(
                ordering,
                header,
                !header.isEmpty() && FairPolicy.hasRates(attributes),
                !header.isEmpty() && FairPolicy.limitsConcurrency(attributes));
    }

    public DeliveryMode with(Ordering newOrdering) {
        return newOrdering == ordering ? this : new DeliveryMode(newOrdering, fairHeader, hasRates, limitsConcurrency);
    }

    public boolean isFair() {
        return !fairHeader.isEmpty();
    }
}
