package io.ternmq;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Configures and starts a member of a consumer group. Not thread-safe.
 *
 * <p>The group's messages are distributed among its members. Those of one {@link TernMQ} instance must use the same
 * filter for a topic. Those of different instances may differ, as in a rolling deployment: a message is skipped only if
 * no running member wants it.
 *
 * <p>The messages of each {@linkplain Message#orderingGroup ordering group} are handled one after the other, in the
 * order of their sends, and a failing one blocks its group until it succeeds or is dead-lettered. The key of a Kafka
 * record or of a keyed job counts as its ordering group. All other messages are handled in parallel.
 */
public interface ConsumerBuilder {

    /**
     * Subscribes to a topic.
     *
     * @param topic the topic
     * @param handler called for each message
     * @return this builder
     */
    ConsumerBuilder on(String topic, MessageHandler handler);

    /**
     * Subscribes to a topic with a filter.
     *
     * @param topic the topic
     * @param filter selects the messages
     * @param handler called for each matching message
     * @return this builder
     */
    ConsumerBuilder on(String topic, Filter filter, MessageHandler handler);

    /**
     * Subscribes to a topic with a batch handler.
     *
     * @param topic the topic
     * @param filter selects the messages
     * @param countMax the maximum batch size, 1 to 1,000
     * @param handler called for each batch
     * @return this builder
     */
    ConsumerBuilder onBatch(String topic, Filter filter, int countMax, BatchHandler handler);

    /**
     * Subscribes to a topic with a batch handler whose batches may wait until they are filled.
     *
     * @param topic the topic
     * @param filter selects the messages
     * @param size the size of the batches
     * @param handler called for each batch
     * @return this builder
     */
    default ConsumerBuilder onBatch(String topic, Filter filter, BatchSize size, BatchHandler handler) {
        throw new UnsupportedException("onBatch with a BatchSize (expected: an engine of this version of TernMQ)");
    }

    /**
     * Responds to requests sent to a topic with {@link TernMQ#request}.
     *
     * @param topic the topic
     * @param handler computes the responses
     * @return this builder
     */
    ConsumerBuilder answer(String topic, RequestHandler handler);

    /**
     * Responds to the requests that match a filter.
     *
     * @param topic the topic
     * @param filter selects the requests
     * @param handler computes the responses
     * @return this builder
     */
    default ConsumerBuilder answer(String topic, Filter filter, RequestHandler handler) {
        throw new UnsupportedException("answer with a filter (expected: an engine of this version of TernMQ)");
    }

    /**
     * Sets how many calls of each topic's handler run at once. They run on virtual threads by default, so a handler
     * that waits for I/O can have thousands.
     *
     * @param count 1 to 100,000; 16 by default
     * @return this builder
     */
    ConsumerBuilder concurrency(int count);

    /**
     * Runs handlers on platform threads, one for each concurrent call, instead of virtual threads. Use it for handlers
     * that compute for long or block in native code, which would keep all other virtual threads of the JVM waiting. The
     * last call of this method or {@link #executor} counts.
     *
     * @return this builder
     */
    default ConsumerBuilder platformThreads() {
        throw new UnsupportedException("platformThreads (expected: an engine of this version of TernMQ)");
    }

    /**
     * Runs handlers on the application's executor, which must not reject tasks or run them on the calling thread. Once
     * the executor is shut down, the consumer stops receiving and releases the messages whose handlers have not
     * started.
     *
     * @param executor the executor; the caller remains responsible for shutting it down
     * @return this builder
     */
    ConsumerBuilder executor(Executor executor);

    /**
     * Also keeps the order of messages without an ordering group. They are consumed sequentially within their
     * partition, which keeps those with the same first {@linkplain Message#key key} in order. A failing one blocks the
     * others without an ordering group.
     *
     * @return this builder
     */
    ConsumerBuilder ordered();

    /**
     * Ignores ordering groups, so that all messages are handled in parallel and a failing one blocks no other. The last
     * call of this method or {@link #ordered} counts.
     *
     * @return this builder
     */
    default ConsumerBuilder unordered() {
        throw new UnsupportedException("unordered (expected: an engine of this version of TernMQ)");
    }

    /**
     * Delivers every message to every member. Offsets are stored in the file given to {@link #offsetsIn}. Without such
     * a file, the consumer begins at {@link #startAt} each time it starts. Failed messages are logged and not retried,
     * except that those of a failed batch are tried alone.
     * Ordering groups keep their order.
     *
     * @return this builder
     */
    ConsumerBuilder broadcast();

    /**
     * Assigns whole partitions to members: each partition has one owner at a time, and partitions are rebalanced when
     * members join or leave. Without this setting, messages are leased individually and there is no rebalancing.
     *
     * <p>Ordering groups keep their order. A failed message of one is retried by its member, and its partition's offset
     * is committed only up to that message. Its attempts start again if the partition gets another owner.
     *
     * @param strategy the assignment strategy; must be the same for all members
     * @return this builder
     */
    ConsumerBuilder allocate(AllocationStrategy strategy);

    /**
     * Stores a broadcast consumer's offsets in a local file. Consumers and readers of other topics may use the same
     * file.
     *
     * @param file the file; created if missing
     * @return this builder
     */
    ConsumerBuilder offsetsIn(Path file);

    /**
     * Sets where a new group starts consuming.
     *
     * @param start {@link StartAt#EARLIEST} by default, or {@link StartAt#LATEST} for a broadcast consumer without an
     *     offset file
     * @return this builder
     */
    ConsumerBuilder startAt(StartAt start);

    /**
     * Sets the retry policy for messages whose handler throws.
     *
     * @param retry {@link Retry#classic} by default
     * @return this builder
     */
    ConsumerBuilder retry(Retry retry);

    /**
     * Sets the invisible time (visibility timeout). If this process dies, a message that it had received stays hidden
     * from other members for this long. The lease is renewed automatically while the handler runs.
     *
     * @param duration 10 s to 3 h; 60 s by default
     * @return this builder
     */
    ConsumerBuilder invisible(Duration duration);

    /**
     * Limits how long one call of a handler may take. After that, its thread is interrupted and the attempt fails with a
     * {@link java.util.concurrent.TimeoutException}. If the handler ignores the interrupt, its leases are no longer renewed.
     * Its messages are then redelivered after the {@linkplain #invisible invisible time}, even while it still runs.
     *
     * <p>A message that is handled in order, or in a fair group, instead keeps its lease until the
     * handler returns. Until then its ordering key is blocked, and it counts against its fair key's concurrency limit.
     *
     * @param timeout 1 ms to 365 days; unlimited by default
     * @return this builder
     */
    default ConsumerBuilder handlerTimeout(Duration timeout) {
        throw new UnsupportedException("handlerTimeout (expected: an engine of this version of TernMQ)");
    }

    /**
     * Joins a canary lane, so that this consumer receives only the messages sent to that lane. If the topic already
     * exists, the lane takes effect for messages sent after {@link #start} returns. A {@link #broadcast} consumer
     * ignores its lane, and receives all messages.
     *
     * @param lane a non-empty lane name
     * @return this builder
     */
    ConsumerBuilder lane(String lane);

    /**
     * Adds an interceptor. It is nested inside the interceptors registered on the TernMQ instance, so it runs closer
     * to the handler.
     *
     * @param interceptor wraps this member's handlers
     * @return this builder
     */
    ConsumerBuilder intercept(ConsumeInterceptor interceptor);

    /**
     * Registers a listener for membership changes.
     *
     * @param listener called on an engine thread; must not block
     * @return this builder
     */
    ConsumerBuilder membership(MembershipListener listener);

    /**
     * Sets how long {@link Subscription#close} waits for running handlers.
     *
     * @param timeout zero or more; 30 s by default
     * @return this builder
     */
    ConsumerBuilder closeTimeout(Duration timeout);

    /**
     * Joins the group and starts consuming. If no server is reachable, the consumer logs this once and joins as soon
     * as a server becomes reachable. The consumer keeps the JVM alive until it is closed.
     *
     * @return the subscription; close it to stop consuming
     * @throws IllegalStateException if no topic was subscribed to, or settings conflict
     * @throws InvalidRequestException if a filter, name or setting is rejected
     */
    Subscription start();
}
