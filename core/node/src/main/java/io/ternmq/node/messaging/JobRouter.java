package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the requests for keyed jobs to the shard that has their key. A topic that this node does not know is looked up
 * or created first, and later requests of the same caller wait behind that. Thread-safe.
 */
final class JobRouter {
    private final ShardRouter router;
    private final ShardChooser chooser;

    /** Each list is confined to its caller's event loop. The caller's adapter holds the requests' memory. */
    private final Map<Lookup, List<Runnable>> waiting = new ConcurrentHashMap<>();

    private record Lookup(Caller caller, String topic) {}

    JobRouter(ShardRouter router, ShardChooser chooser) {
        this.router = router;
        this.chooser = chooser;
    }

    void route(Caller caller, ChangeJob change, Callback<JobOutcome> callback) {
        var lookup = new Lookup(caller, change.send().topic());
        try {
            change.check(caller.principal(), router.metadata().catalog().featureLevel());
            List<Runnable> earlier = waiting.get(lookup);
            KeyRouting layout = chooser.layout(lookup.topic);
            if (earlier != null) {
                earlier.add(() -> route(caller, change, callback));
            } else if (layout != null) {
                call(caller, layout, change, callback);
            } else {
                findTopic(lookup, change, callback);
            }
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    private void call(Caller caller, KeyRouting layout, ChangeJob change, Callback<JobOutcome> callback) {
        var unused = chooser.byJobKey(layout, change.job().key()).call(caller, change, callback);
    }

    private void findTopic(Lookup lookup, ChangeJob change, Callback<JobOutcome> callback) {
        boolean isCancel = change.job().isCancel();
        Callback<TopicLayout> next =
                callback.after(found -> call(lookup.caller, found.toRouting(router.count()), change, callback));
        Callback<TopicLayout> resuming = Callback.of(
                found -> {
                    next.onSuccess(found);
                    resume(lookup);
                },
                rejection -> {
                    if (isCancel && rejection.errorCode() == ErrorCode.UNKNOWN_TOPIC) {
                        callback.onSuccess(JobOutcome.NOT_PENDING);
                    } else {
                        callback.onRejected(rejection);
                    }
                    resume(lookup);
                });
        waiting.put(lookup, new ArrayList<>());
        var unused = router.metadata()
                .call(lookup.caller, new TopicLayout.FindTopicLayout(lookup.topic, !isCancel), resuming);
    }

    private void resume(Lookup lookup) {
        Objects.requireNonNull(waiting.remove(lookup)).forEach(Runnable::run);
    }
}
