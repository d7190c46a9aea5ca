package io.ternmq.pubsub;

import io.ternmq.node.ShardRouter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The links to all shards but the metadata shard, including those that are added later. Event loop only. */
final class HomeLinks {
    private final PubSubContext context;
    private final StateStore state;
    private final List<HomeLink> links = new CopyOnWriteArrayList<>();
    private final List<Consumer<HomeLink>> listeners = new ArrayList<>();

    HomeLinks(PubSubContext context, StateStore state) {
        this.context = context;
        this.state = state;
        extendTo(router().count());
    }

    private ShardRouter router() {
        return context.shard().node().router();
    }

    /** Returns a live view, which begins with shard 1. */
    List<HomeLink> all() {
        return Collections.unmodifiableList(links);
    }

    void onAdded(Consumer<HomeLink> listener) {
        listeners.add(listener);
    }

    /** Links the shards that topics can use by now. Call before acting on a topic's partition map. */
    void update() {
        int count = context.catalog().shardCount();
        if (count > links.size() + 1) {
            extendTo(Math.min(count, router().count()));
        }
    }

    private void extendTo(int shardCount) {
        while (links.size() + 1 < shardCount) {
            var link = new HomeLink(context, state, router().shard(links.size() + 1));
            links.add(link);
            listeners.forEach(listener -> listener.accept(link));
        }
    }
}
