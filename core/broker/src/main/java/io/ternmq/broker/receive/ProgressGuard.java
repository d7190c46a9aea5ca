package io.ternmq.broker.receive;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Keeps a {@linkplain Principal#isGuestOf guest} from leasing in another team's group, and from committing or settling the retries and dead letters of
 * topics that it may not receive. Only a message tells its original topic, so the guard reads them. For all other
 * callers and topics, it continues at once. Thread-safe; {@code next} runs on the client's event loop.
 */
public final class ProgressGuard {
    /** One task's share of a long range, so that other reads get their turn. */
    private static final ReadLimits SLICE = new ReadLimits(1_024, 4 << 20, 1_024);

    private static final int ADMITTED_MAX = 4_096;

    private final Broker broker;
    /** Spares a guest's later leases the call to the shard. */
    private final Set<Guest> admitted = ConcurrentHashMap.newKeySet();

    private record Guest(String identity, String group) {}

    public ProgressGuard(Broker broker) {
        this.broker = broker;
    }

    public static boolean applies(Principal caller, String group, String topic) {
        return !caller.mayUseAll() && Names.isGroupTopic(topic) && caller.isGuestOf(group);
    }

    /** Runs {@code next} if the client may receive every message between the group's offset and the new one. */
    public void beforeCommit(Client client, CommittedOffset offset, Callback<?> callback, Runnable next) {
        Principal caller = client.principal();
        if (!applies(caller, offset.group(), offset.topic())) {
            next.run();
            return;
        }
        var queue = new QueueRef(offset.group(), offset.topic(), offset.queueId());
        Callback<Long> found = callback.after(committed -> new Scan(client, caller, queue, all -> true, callback, next)
                .start(Math.min(committed, offset.offset()), Math.max(committed, offset.offset())));
        client.submit(
                StateCommands.readProgress(
                        progress -> progress.get(offset.group(), offset.topic(), offset.queueId()),
                        new LoopCallback<>(client, found)),
                callback);
    }

    /** Like the other {@code beforeCommit}, for all offsets or none. */
    public void beforeCommit(Client client, List<CommittedOffset> offsets, Callback<?> callback, Runnable next) {
        Runnable checks = next;
        for (CommittedOffset offset : offsets) {
            if (applies(client.principal(), offset.group(), offset.topic())) {
                Runnable rest = checks;
                checks = () -> beforeCommit(client, offset, callback, rest);
            }
        }
        checks.run();
    }

    /**
     * Runs {@code next} unless the client is a guest that shares no topic with the group. The messages that it leases
     * there would become retries in the other team's way.
     */
    void beforeLeasing(Client client, String group, String topic, Callback<?> callback, Runnable next) {
        Principal caller = client.principal();
        if (caller.mayUseAll() || Names.isGroupTopic(topic) || !caller.isGuestOf(group)) {
            next.run();
            return;
        }
        var guest = new Guest(caller.identity(), group);
        if (admitted.contains(guest)) {
            next.run();
            return;
        }
        Callback<Set<String>> found = callback.after(topics -> {
            broker.membership().requireJoin(caller, group);
            List<String> consumed =
                    topics.stream().filter(name -> !Names.isGroupTopic(name)).toList();
            caller.requireSharedTopic(group, consumed);
            if (!consumed.isEmpty()) {
                if (admitted.size() >= ADMITTED_MAX) {
                    admitted.clear();
                }
                admitted.add(guest);
            }
            next.run();
        });
        client.submit(
                StateCommands.readProgress(progress -> progress.topics(group), new LoopCallback<>(client, found)),
                callback);
    }

    /** Runs {@code next} if the client may receive each of the leased messages. */
    void beforeSettling(Client client, LeaseHandle lease, Callback<?> callback, Runnable next) {
        long[] offsets = lease.offsets().clone();
        Arrays.sort(offsets);
        LongPredicate isLeased = offset -> Arrays.binarySearch(offsets, offset) >= 0;
        if (offsets.length == 0) {
            next.run();
        } else {
            new Scan(client, client.principal(), lease.queue(), isLeased, callback, next)
                    .start(offsets[0], offsets[offsets.length - 1] + 1);
        }
    }

    /** Used by one thread at a time. */
    private final class Scan {
        private final Client client;
        private final Principal caller;
        private final QueueRef queue;
        private final LongPredicate isAffected;
        private final Callback<?> callback;
        private final Runnable next;

        Scan(
                Client client,
                Principal caller,
                QueueRef queue,
                LongPredicate isAffected,
                Callback<?> callback,
                Runnable next) {
            this.client = client;
            this.caller = caller;
            this.queue = queue;
            this.isAffected = isAffected;
            this.callback = callback;
            this.next = next;
        }

        /** @param to exclusive */
        void start(long from, long to) {
            Topic topic = broker.catalog().topic(queue.topic());
            if (topic == null || !topic.hasQueue(queue.queueId())) {
                next.run(); // which reports the missing queue
                return;
            }
            int queueNo = topic.queueNo(queue.queueId());
            long first = Math.max(from, broker.shard().queues().minOffset(queueNo));
            if (first >= to) {
                next.run();
            } else if (to > broker.shard().queues().highWatermark(queueNo)) {
                callback.onRejected(denied("offsets past the end"));
            } else if (!broker.readers()
                    .submit(
                            client.replies(),
                            scratch -> read(queueNo, first, to, scratch)::run,
                            () -> callback.onUnknown("the log could not be read"))) {
                callback.onRejected(RejectedException.busy());
            }
        }

        private Runnable read(int queueNo, long from, long to, ReadScratch scratch) {
            DeletedTopics deleted = DeletedTopics.of(broker.catalog());
            var record = new MessageRecord();
            long[] forbidden = {-1};
            ReadResult result = broker.shard()
                    .reader()
                    .readUncommitted(
                            queueNo,
                            from,
                            SLICE,
                            (buffer, index, length, offset) -> {
                                if (offset < to
                                        && isAffected.test(offset)
                                        && !deleted.contains(record.wrap(buffer, index, length))
                                        && !caller.mayReadMessage(queue.topic(), record::property)) {
                                    forbidden[0] = offset;
                                }
                                return offset < to && forbidden[0] < 0;
                            },
                            scratch);
            if (forbidden[0] >= 0) {
                return () -> callback.onRejected(denied("the message at offset " + forbidden[0]));
            }
            long rest = result.end() == ReadResult.End.QUEUE_END ? to : result.nextOffset();
            return () -> callback.<Long>after(offset -> start(offset, to)).onSuccess(rest);
        }

        private RejectedException denied(String what) {
            return new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the user '" + caller.name() + "' may not commit or settle " + what + " of '" + queue.topic()
                            + "' (expected: the right to receive from each message's original topic, or a grant"
                            + " that names the group '" + queue.group() + "')");
        }
    }
}
