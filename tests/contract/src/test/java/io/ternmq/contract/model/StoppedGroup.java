package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Subscription;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A group that subscribes before the first send, and stays away until the end. The ledger's topics have no retention of
 * their own then, so only this group keeps their messages while the short retention time passes.
 */
final class StoppedGroup extends Part {

    private final Items items;
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    StoppedGroup(Run run, Items items) {
        super(run);
        this.items = items;
    }

    void subscribe() {
        assertThat(start().close(PATIENCE)).isTrue();
    }

    /** Call last, because the topics' messages expire once this group has them. */
    void finish(Audit audit) {
        try (Subscription subscription = start()) {
            audit.awaitAll("a group that was stopped", false, () -> received);
            assertThat(subscription.close(PATIENCE)).isTrue();
        }
    }

    private Subscription start() {
        ConsumerBuilder consumer =
                run.operator().consumer("stopped-" + target.name).unordered();
        run.topics.forEach(topic -> consumer.on(topic, message -> received.add(items.identify(message).name)));
        return consumer.start();
    }
}
