package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks up or creates the topics that this node does not know. Later sends of the same caller wait behind that, and so
 * keep their order. Thread-safe.
 */
final class TopicLookups {
    private final ShardRouter router;
    private final ShardChooser chooser;
    /** Each list is confined to its caller's event loop. The caller's adapter holds the sends' memory. */
    private final Map<Lookup, List<Runnable>> waiting = new ConcurrentHashMap<>();

    private record Lookup(Caller caller, String topic) {}

    TopicLookups(ShardRouter router, ShardChooser chooser) {
        this.router = router;
        this.chooser = chooser;
    }

    /** Returns null if the send must call {@link #find}. */
    @Nullable
    KeyRouting known(Caller caller, String topic) {
        return waiting.isEmpty() || !waiting.containsKey(new Lookup(caller, topic)) ? chooser.layout(topic) : null;
    }

    void find(Caller caller, String topic, boolean mayCreate, Callback<KeyRouting> callback) {
        var lookup = new Lookup(caller, topic);
        KeyRouting known = known(caller, topic);
        if (known != null) {
            callback.onSuccess(known);
            return;
        }
        List<Runnable> earlier = waiting.putIfAbsent(lookup, new ArrayList<>());
        if (earlier != null) {
            earlier.add(() -> find(caller, topic, mayCreate, callback));
            return;
        }
        Callback<TopicLayout> found = Callback.of(
                layout -> end(lookup, () -> callback.onSuccess(layout.toRouting(router.count()))),
                rejection -> end(lookup, () -> callback.onRejected(rejection)));
        var _ = router.metadata().call(caller, new TopicLayout.FindTopicLayout(topic, mayCreate), found);
    }

    private void end(Lookup lookup, Runnable first) {
        List<Runnable> later = Objects.requireNonNull(waiting.remove(lookup));
        first.run();
        later.forEach(Runnable::run);
    }
}
