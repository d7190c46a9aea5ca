package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.FilterSketch;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.LogTailers;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.QueuedTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What {@link ParkedSessions} starts with. One thread reads it, and then hands it to the event loop. */
public final class ParkedSummary {
    final PagedMap pages;
    final NavigableSet<String> voided = new TreeSet<>();

    /** The entries for whose client an older server version, which ignores the pages, has created a new session. */
    final List<String> replaced = new ArrayList<>();

    final FilterSketch sketch = new FilterSketch();
    final WaitingSubscriptions subscriptions = new WaitingSubscriptions();
    final LogTailers.KeptFilters filters;
    long firstExpiryMs = Long.MAX_VALUE;
    long subscriptionCount;

    @Nullable
    RejectedException unreadable;

    /** Reads all parked sessions. Blocks if there are any, and must then not run on the event loop. */
    public ParkedSummary(PubSub pubSub) {
        var table = pubSub.state().table();
        this.pages = pubSub.state().openMap("sessions");
        this.filters = pubSub.newKeptFilters();
        table.keys(ParkedSessions.UNPARKED).forEach(key -> voided.add(key.name(0)));
        pages.readAll(
                (clientId, text) -> {
                    if (table.contains(MqttSessionStore.SESSION.key(clientId)) && voided.add(clientId)) {
                        replaced.add(clientId);
                    }
                    if (!voided.contains(clientId)) {
                        add(clientId, ParkedSession.parse(text), pubSub);
                    }
                },
                rejection -> unreadable = rejection);
    }

    private void add(String clientId, ParkedSession session, PubSub pubSub) {
        for (String text : session.queueingFilters()) {
            TopicFilter filter = TopicFilter.of(text);
            sketch.add(filter);
            filters.add(filter);
            subscriptions.add(
                    session.row().user(), filter, new QueuedTopics.Holder(clientId, session.waitingSinceMs(pubSub)));
        }
        firstExpiryMs = Math.min(firstExpiryMs, session.expiresMs());
        subscriptionCount += session.row().subscriptions().size();
    }
}
