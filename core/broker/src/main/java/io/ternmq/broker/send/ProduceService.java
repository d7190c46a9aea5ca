package io.ternmq.broker.send;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.core.Arrivals;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.broker.send.SendCommand.Request;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.batch.BatchTrailer;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.TopicTotals;
import io.ternmq.shard.command.UserPartitions;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.retry.ResendRule;
import io.ternmq.shard.timer.JobRule;
import io.ternmq.shard.timer.PlaceTimers;
import io.ternmq.shard.timer.RecallTimer;
import io.ternmq.shard.timer.TimerCallRule;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.transaction.TransactionEnd;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates and stores produced messages. Validation runs on the sending thread, before the shard is involved.
 * Thread-safe.
 */
public final class ProduceService {
    /** The expected record overhead: fixed fields, topic, and a few properties that the broker adds. */
    private static final int RECORD_BYTES_EXPECTED = MessageRecordLayout.RECORD_BYTES_MIN + 64;

    private final Shard shard;
    private final BiConsumer<Principal, String> requireJoin;
    private final ProduceOptions options;
    private final Predicate<String> consumesInOrder;
    private final Predicate<String> isOutsidePartitionMap;
    private final DuplicateLookup duplicates;
    private final Placement placement;
    private final Supplier<Arrivals> arrivals;
    private final RouteCheck routes;
    private final @Nullable RetryLookup retries;
    private final @Nullable Quotas quotas;
    private final QueueChooser chooser = new QueueChooser();
    // encoder state, one per sending thread
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    public ProduceService(Broker broker, ProduceOptions options) {
        this(broker, options, DuplicateLookup.NONE);
    }

    public ProduceService(Broker broker, ProduceOptions options, DuplicateLookup duplicates) {
        this(
                broker.shard(),
                options,
                broker.membership().locks()::isHeldBy,
                broker.traffic()::stored,
                broker::isOutsidePartitionMap,
                duplicates,
                broker::arrivals,
                broker::recentPeerShards,
                broker.membership()::requireJoin,
                broker.authentication().quotas(),
                new RetryLookup(broker.shard(), broker.readers()));
    }

    /** @param consumesInOrder tests whether a group is currently consuming in order */
    public ProduceService(
            Shard shard, ProduceOptions options, Predicate<String> consumesInOrder, StoredListener listener) {
        this(
                shard,
                options,
                consumesInOrder,
                listener,
                topic -> false,
                DuplicateLookup.NONE,
                Arrivals::never,
                List::of,
                Principal::requireReceive,
                null,
                null);
    }

    private ProduceService(
            Shard shard,
            ProduceOptions options,
            Predicate<String> consumesInOrder,
            StoredListener listener,
            Predicate<String> isOutsidePartitionMap,
            DuplicateLookup duplicates,
            Supplier<Arrivals> arrivals,
            Supplier<List<PeerShard>> peers,
            BiConsumer<Principal, String> requireJoin,
            @Nullable Quotas quotas,
            @Nullable RetryLookup retries) {
        this.retries = retries;
        this.quotas = quotas;
        this.requireJoin = requireJoin;
        this.arrivals = arrivals;
        this.routes = new RouteCheck(shard, peers);
        this.duplicates = duplicates;
        this.isOutsidePartitionMap = isOutsidePartitionMap;
        this.shard = shard;
        this.options = options;
        this.consumesInOrder = consumesInOrder;
        this.placement = new Placement(shard, options, listener, this::quotaOf);
    }

    /**
     * Sends messages atomically, first auto-creating the topic if that is allowed.
     *
     * @param answer called once, possibly before this method returns
     */
    public void send(Client client, ProduceRequest produceRequest, ProduceCallback answer) {
        try {
            client.principal().requireSendOrSendBack(produceRequest.topic());
            JobRequest job = produceRequest.options().call().job();
            if (job != null) {
                client.principal().requireSend(produceRequest.topic());
                JobRequest.requireSupported(produceRequest.topic());
                if (job.isCancel()) {
                    cancelJob(client, produceRequest, answer);
                    return;
                }
            }
            requireQuota(client, produceRequest);
            Topic topic = produceRequest.options().origin() instanceof ServerOrigin own && own.isDue()
                    ? shard.catalog().topic(produceRequest.topic())
                    : topic(produceRequest.topic());
            if (topic == null || !isForwardable(produceRequest)) {
                requirePartitions(produceRequest, topic);
            }
            if (topic == null) {
                AutoCreation creation = produceRequest.target().autoCreation();
                if (creation == null) {
                    throw RejectedException.unknownTopic(produceRequest.topic());
                }
                TopicConfig config = newTopic(client, produceRequest.topic(), creation.template(), creation.queues());
                createTopicAndSend(config, client, produceRequest, answer);
            } else {
                MessageSource messages = produceRequest.messages().validated(shard.retriedSends() != null);
                sendTo(topic, client, produceRequest.with(messages), answer);
            }
        } catch (RejectedException e) {
            if (e.errorCode() == ErrorCode.TOO_LARGE) {
                shard.memory().limits().hit(LimitKind.MESSAGE_SIZE, client.name());
            }
            answer.onRejected(e);
        } catch (MalformedMessageException | InvalidBatchException e) {
            answer.onRejected(new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(e.getMessage())));
        }
    }

    private void cancelJob(Client client, ProduceRequest request, ProduceCallback answer) {
        Topic topic = shard.catalog().topic(request.topic());
        Callback<JobOutcome> done = answer.after(outcome -> answer.onSuccess(new JobCancellation(outcome)));
        if (topic == null) {
            done.onSuccess(JobOutcome.NOT_PENDING);
        } else {
            client.submit(JobRule.cancel(topic, request.options().call(), new LoopCallback<>(client, done)), answer);
        }
    }

    private record JobCancellation(JobOutcome jobOutcome) implements StoredMessages {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public long offset(int i) {
            return -1;
        }

        @Override
        public int queueId(int i) {
            return SendTarget.ANY_QUEUE;
        }
    }

    private @Nullable UserQuota quotaOf(Principal user) {
        return quotas == null ? null : quotas.of(user);
    }

    /** A Kafka producer is only ever slowed down, as by Kafka. */
    private void requireQuota(Client client, ProduceRequest request) {
        UserQuota quota = quotaOf(client.payer());
        if (quota != null) {
            if (client.paysFor(request.topic()) && !mayStoreNothing(request)) {
                quota.requireSpace(isSendBack(request));
            }
            if (!isAppend(request) && !isFromServer(request)) {
                quota.requireSendRate();
            }
        }
    }

    private static boolean isSendBack(ProduceRequest request) {
        return Names.isRetryTopic(request.topic()) && !isFromServer(request);
    }

    /** Only the shard can tell a retry, a duplicate or a skipped job, which must get its result even at the quota. */
    private boolean mayStoreNothing(ProduceRequest request) {
        Topic topic = shard.catalog().topic(request.topic());
        if (topic == null || isFromServer(request)) {
            return false;
        }
        SendOptions call = request.options().call();
        if (isDeduplicated(request, topic)
                || call.job() != null
                || !call.requestId().isEmpty()) {
            return true;
        }
        if (isAppend(request) && request.messages() instanceof ProducedBatch batch) {
            return batch.sequence() != null;
        }
        return shard.retriedSends() != null;
    }

    private static boolean isAppend(ProduceRequest request) {
        return request.target() instanceof SendTarget.Append;
    }

    private static boolean isFromServer(ProduceRequest request) {
        return request.options().origin() instanceof ServerOrigin;
    }

    private static boolean isInKafkaTransaction(ProduceRequest request) {
        return request.messages() instanceof ProducedBatch batch && batch.isTransactional();
    }

    private void sendTo(Topic topic, Client client, ProduceRequest produceRequest, ProduceCallback answer) {
        MessageSource messages = produceRequest.messages();
        boolean isSingle = messages.count() == 1 && !isAppend(produceRequest);
        if (Names.isRetryTopic(topic.name()) && (!isSingle || messages instanceof ProducedBatch)) {
            client.principal().requireSend(topic.name());
        }
        if (produceRequest.target() instanceof SendTarget.QueuePerMessage each
                && each.queueIds().length != messages.count()) {
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE,
                    "queues: " + each.queueIds().length + " (expected: " + messages.count()
                            + ", one for each message)");
        }
        if (messages instanceof ProducedBatch batch && staysWhole(produceRequest, batch, topic)) {
            sendWhole(client, produceRequest, batch, topic, answer);
        } else if (isSingle) {
            sendOne(client, produceRequest, topic, answer);
        } else {
            sendBatch(client, produceRequest, topic, answer);
        }
    }

    /**
     * Returns the topic that a send would go to, auto-creating it as that send would.
     *
     * @param creator the user for whose quota a new topic counts
     * @param isTotal whether {@code queues} counts the partitions of all shards together, not those of each
     * @throws RejectedException if the send would be rejected for its topic
     */
    public void findOrCreateTopic(
            Client client,
            Principal creator,
            String name,
            @Nullable String template,
            int queues,
            boolean isTotal,
            Callback<Topic> callback) {
        client.principal().requireSend(name);
        Topic topic = topic(name);
        if (topic != null) {
            callback.onSuccess(topic);
            return;
        }
        StateCommand<?> create;
        if (isTotal) {
            // The result is empty if another request has created the topic since.
            Callback<Optional<Topic>> created = callback.after(result -> callback.onSuccess(
                    result.or(() -> Optional.ofNullable(topic(name))).orElseThrow(RejectedException::busy)));
            create = TopicTotals.create(
                    newTopic(client, name, template, 1), queues, new LoopCallback<>(client, created));
        } else {
            create = StateCommands.putTopicIfAbsent(
                    newTopic(client, name, template, queues), new LoopCallback<>(client, callback));
        }
        if (!client.submit(UserPartitions.charge(create, name, creator, quotaOf(creator)))) {
            throw RejectedException.busy();
        }
    }

    /** Consumers look only in the shards of a topic's partition map. The sender's route or our map may be outdated. */
    private void requirePartitions(ProduceRequest request, @Nullable Topic topic) {
        if ((topic != null && topic.map() != null)
                ? topic.partitionCount() == 0
                : isOutsidePartitionMap.test(request.topic())) {
            throw new RejectedException(
                    request.target().routeSize() > 0 ? ErrorCode.STALE_ROUTE : ErrorCode.BUSY,
                    "the topic '" + request.topic() + "' has no partitions in this shard");
        }
    }

    /** Commits or rolls back a half message. The first decision wins. */
    public void endTransaction(Client client, TransactionEnd end, Callback<TransactionEnd> callback) {
        client.principal().requireAuthenticated();
        new TransactionEnding(shard.transactions(), duplicates, arrivals, client, end, callback).start();
    }

    private RecordWriter writer() {
        return writers.get().at(shard.limits().bodyBytesMax());
    }

    private @Nullable Topic topic(String name) {
        Topic topic = shard.catalog().topic(name);
        if (Names.isWrittenByBroker(name)
                || (topic != null && !Permission.isWritable(topic.config().permission()))) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the topic '" + name + "' is not writable");
        }
        return topic;
    }

    private TopicConfig newTopic(Client client, String name, @Nullable String template, int queues) {
        TopicConfig config = null;
        try {
            if (template != null && Names.isRetryTopic(name)) {
                config = TopicTemplate.retryTopic(group(Names.groupOfRetryTopic(name)));
            } else if (template != null && (options.autoCreateTopics() || !template.equals(Names.TEMPLATE_TOPIC))) {
                config = TopicTemplate.derive(shard.catalog(), name, template, queues);
            }
        } catch (IllegalArgumentException e) {
            throw new RejectedException(ErrorCode.ILLEGAL, String.valueOf(e.getMessage()));
        }
        if (config == null) {
            throw RejectedException.unknownTopic(name);
        }
        client.principal().requireAutoCreate(name);
        return config;
    }

    /** Retains the request until its topic has been created, then sends it. */
    private void createTopicAndSend(
            TopicConfig config, Client client, ProduceRequest produceRequest, ProduceCallback answer) {
        SendAfterTopicCreation pending = new SendAfterTopicCreation(this, client, produceRequest.retain(), answer);
        StateCommand<Topic> create = StateCommands.putTopicIfAbsent(config, new LoopCallback<>(client, pending));
        Principal creator = client.payer();
        client.submit(UserPartitions.charge(create, config.name(), creator, quotaOf(creator)), pending);
    }

    private void sendOne(Client client, ProduceRequest produceRequest, Topic topic, ProduceCallback answer) {
        RecordWriter writer = writer();
        long nowMs = shard.timeMs();
        SentProperties properties = writer.next(produceRequest, topic, nowMs);
        if (Names.isRetryTopic(topic.name())) {
            authorizeSendBack(client.principal(), topic.name(), writer);
        }
        check(produceRequest, topic, properties);
        int destination = isForwardable(produceRequest) ? destination(produceRequest, topic, writer, nowMs) : -1;
        if (destination >= 0) {
            var request = new Request(client, answer, topic, 0, properties.kind(), nowMs, routes.current(topic));
            submit(produceRequest, placement.forwarded(request, writer, destination), nowMs);
            return;
        }
        Request request = new Request(
                client,
                answer,
                topic,
                chooser.queueId(produceRequest.target(), 0, topic, writer),
                properties.kind(),
                nowMs,
                route(produceRequest, topic, writer.properties()));
        if (writer.options().call().job() != null) {
            submit(produceRequest, placement.job(request, writer, nowMs), nowMs);
        } else if (isExhausted(produceRequest, topic.name(), writer.reconsumeTimes())) {
            deadLetter(produceRequest, request, writer, nowMs);
        } else if (properties.isCancelling() && properties.isTimed()) {
            cancel(request, writer, nowMs);
        } else {
            submit(produceRequest, placement.place(request, writer, nowMs), nowMs);
        }
    }

    private void authorizeSendBack(Principal sender, String retryTopic, RecordWriter writer) {
        if (!sender.maySend(retryTopic)) {
            requireJoin.accept(sender, Names.groupOf(retryTopic));
        }
        if (sender.maySendBack(retryTopic, writer.propertiesMap()::get)) {
            return;
        }
        // RocketMQ's ordered consumers name the original topic without their namespace.
        String group = Names.groupOf(retryTopic);
        String namespace = group.substring(0, group.indexOf('%') + 1);
        Map<String, String> qualified = writer.change(properties ->
                properties.computeIfPresent(PropertyNames.RETRY_TOPIC, (name, origin) -> namespace + origin));
        if (!sender.maySendBack(retryTopic, qualified::get)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the user '" + sender.name() + "' may not send this message to '" + retryTopic
                            + "' (expected: a topic that the user may receive in its property RETRY_TOPIC)");
        }
    }

    private static boolean isForwardable(ProduceRequest produceRequest) {
        return produceRequest.target() instanceof SendTarget.AnyShard;
    }

    /** Returns the shard to which the server's own message must be forwarded now, or -1. */
    private int destination(ProduceRequest produceRequest, Topic topic, RecordWriter writer, long nowMs) {
        Map<String, String> properties = writer.propertiesMap();
        Topic routing = shard.catalog().topic(ForwardQueues.routingTopic(topic.name(), properties::get));
        boolean stays = writer.delayLevel() > 0
                || writer.properties().isTransactional()
                || (writer.properties().isTimed() && placement.dueMs(writer, nowMs) > nowMs)
                || (Names.isRetryTopic(topic.name()) && routing != null && routing.writeQueues() > 0);
        int destination = stays ? -1 : ForwardQueues.destination(properties, routing);
        if (destination < 0 && isOutsidePartitionMap.test(topic.name())) {
            requirePartitions(produceRequest, topic);
        }
        return destination;
    }

    /** Dead-letters a message that has exhausted its retries. */
    private void deadLetter(ProduceRequest produceRequest, Request request, RecordWriter writer, long nowMs) {
        String group = Names.groupOfRetryTopic(request.topic().name());
        Topic deadLetters = shard.catalog().topic(Names.deadLetterTopic(group));
        if (deadLetters == null) {
            createTopicAndSend(
                    TopicTemplate.deadLetterTopic(group), request.client(), produceRequest, request.callback());
        } else {
            writer.redirectTo(deadLetters.name());
            submit(
                    produceRequest,
                    placement.immediate(
                            new Request(
                                    request.client(), request.callback(), deadLetters, 0, request.kind(), nowMs, null),
                            writer),
                    nowMs);
        }
    }

    private void cancel(Request request, RecordWriter writer, long nowMs) {
        String topic = request.topic().name();
        String key = writer.property(PropertyNames.TIMER_CANCELLED_KEY);
        String prefix = topic + '+'; // newer clients prefix the key with the topic
        TimerKey cancelled = new TimerKey(
                topic, key.startsWith(prefix) ? key.substring(prefix.length()) : key, placement.dueMs(writer, nowMs));
        CancelTimerCallback answer = new CancelTimerCallback(
                request.callback(), placement.write(request, writer, topic, request.queueId()), request.queueId());
        LoopCallback<Integer> outcome = new LoopCallback<>(request.client(), answer);
        if (!request.client().submit(new RecallTimer(shard.reader(), shard.queues(), cancelled, outcome))) {
            throw RejectedException.busy();
        }
    }

    /** Returns false if the messages need separate decisions, which includes finding the one that the topic rejects. */
    private boolean staysWhole(ProduceRequest request, ProducedBatch batch, Topic topic) {
        int queueId = request.target().queueId();
        BatchSummary summary = batch.summary();
        long nowMs = shard.timeMs();
        return batch.isStorableWhole(shard.limits().recordBytesMax())
                && (isAppend(request) || topic.sendRules().sizeProblem(summary.largestBytes()) == null)
                && queueId >= 0
                && queueId < topic.partitionCount()
                && !isDeduplicated(request, topic)
                && !topic.isPrioritized()
                && !Names.isInternalTopic(topic.name())
                && (!topic.isCompacted() || (topic.isCleaned() && summary.isKeyed()))
                && topic.sendRules().timestampProblem(summary.minTimestampMs(), nowMs) == null
                && topic.sendRules().timestampProblem(summary.maxTimestampMs(), nowMs) == null;
    }

    /** An aborted message must not suppress its own retry in the next transaction. */
    private static boolean isDeduplicated(ProduceRequest request, Topic topic) {
        return topic.deduplicationMs() != 0 && !isInKafkaTransaction(request);
    }

    private void sendWhole(
            Client client, ProduceRequest produceRequest, ProducedBatch batch, Topic topic, ProduceCallback answer) {
        long nowMs = shard.timeMs();
        BatchTrailer trailer = batch.trailer();
        var request = new Request(
                client,
                answer,
                topic,
                produceRequest.target().queueId(),
                trailer != null && trailer.isOrdered(0) ? MessageType.FIFO : MessageType.NORMAL,
                nowMs,
                routes.check(topic, produceRequest.target().routeSize()));
        submit(produceRequest, placement.whole(request, writer(), produceRequest, batch), nowMs);
    }

    private void sendBatch(Client client, ProduceRequest produceRequest, Topic topic, ProduceCallback answer) {
        SendTarget target = produceRequest.target();
        int count = produceRequest.messages().count();
        long nowMs = shard.timeMs();
        long expectedBytes = checkBatch(produceRequest, topic, count);
        RecordWriter writer = writer();
        EncodedMessage[] messages = new EncodedMessage[count];
        @Nullable MessageId[] ids = new @Nullable MessageId[isDeduplicated(produceRequest, topic) ? count : 0];
        long[] sendHashes = new long[shard.retriedSends() == null || isAppend(produceRequest) ? 0 : count];
        UnsafeBuffer records = new UnsafeBuffer(0, 0);
        answer.allocate(records, (int) expectedBytes);
        boolean ordersByKey = isAppend(produceRequest);
        int[] queueIds = target instanceof SendTarget.QueuePerMessage each ? each.queueIds() : null;
        Request request = null;
        PlaceTimers timers = null;
        int end = 0;
        writer.begin(produceRequest, topic.name());
        for (int i = 0; i < count; i++) {
            if (queueIds != null && i > 0 && (queueIds[i] != queueIds[i - 1] || topic.isPrioritized())) {
                writer.begin(produceRequest, topic.name()); // a message of another queue is no template
            }
            writer.load(produceRequest, topic.sendRules(), nowMs);
            if (ordersByKey) {
                writer.orderByKey();
            }
            int length = writer.measureSimilar();
            boolean isSimilar = length > 0;
            TimerKey timer = null;
            if (!isSimilar) {
                checkBatched(produceRequest, topic, writer, nowMs);
                if (queueIds != null) {
                    queueIds[i] = chooser.queueId(target, i, topic, writer);
                }
                if (request == null) {
                    int queueId = queueIds == null ? chooser.queueId(target, i, topic, writer) : queueIds[i];
                    request = new Request(
                            client,
                            answer,
                            topic,
                            queueId,
                            writer.properties().kind(),
                            nowMs,
                            route(produceRequest, topic, writer.properties()));
                } else if (queueIds == null
                        && topic.isPrioritized()
                        && chooser.queueId(target, i, topic, writer) != request.queueId()) {
                    throw new RejectedException(
                            ErrorCode.WRONG_KIND, "messages of different priorities cannot be sent together");
                }
                timer = placement.timer(request, writer, nowMs);
                length = timer == null
                        ? writer.measure(
                                topic.name(),
                                queueIds == null ? request.queueId() : queueIds[i],
                                client.address(),
                                options.storeHost())
                        : writer.measure(Names.TIMER_TOPIC, 0, client.address(), options.storeHost());
            }
            if (end + length > records.capacity()) {
                answer.allocate(records, Math.max(end + length, 2 * records.capacity()));
            }
            messages[i] = isSimilar
                    ? writer.writeSimilar(records, end, length)
                    : writer.writeAsTemplate(records, end, length);
            if (ids.length > 0) {
                ids[i] = writer.messageId();
            }
            if (sendHashes.length > 0) {
                sendHashes[i] = Placement.sendHash(writer, messages[i]);
            }
            if (timer != null) {
                timers = timers == null ? new PlaceTimers() : timers;
                timers.add(messages[i], timer);
                writer.begin(produceRequest, topic.name()); // a timed message is no template
            }
            end += length;
        }
        Request first = Objects.requireNonNull(request);
        submit(
                produceRequest,
                target instanceof SendTarget.Append append && produceRequest.messages() instanceof ProducedBatch batch
                        ? placement.producerBatch(first, messages, ids, timers, append, batch)
                        : placement.batch(first, messages, ids, sendHashes, queueIds),
                nowMs);
    }

    private static void checkBatched(ProduceRequest produceRequest, Topic topic, RecordWriter writer, long nowMs) {
        SentProperties properties = writer.parse(nowMs);
        check(produceRequest, topic, properties);
        if (isInKafkaTransaction(produceRequest) && properties.isTimed()) {
            throw new RejectedException(
                    ErrorCode.WRONG_KIND,
                    "a record with a delay header cannot be part of a transaction, because it gets its offset only when it is due");
        }
        if (properties.isTransactional()
                || (properties.isTimed() && (!isAppend(produceRequest) || properties.isCancelling()))
                || writer.delayLevel() > 0) {
            throw new RejectedException(
                    ErrorCode.WRONG_KIND, "a " + properties.kind() + " message cannot be sent with others");
        }
    }

    /** Validates a batch before decoding its messages, and returns the estimated size of its records. */
    private long checkBatch(ProduceRequest produceRequest, Topic topic, int count) {
        if (count == 0) {
            throw new RejectedException(ErrorCode.BAD_MESSAGE, "messages: 0 (expected: at least one)");
        }
        if (Names.isRetryTopic(topic.name())) {
            throw new RejectedException(ErrorCode.BAD_MESSAGE, "a batch cannot be sent to a retry topic");
        }
        if (isInKafkaTransaction(produceRequest) && Names.isInternalTopic(topic.name())) {
            throw new RejectedException(
                    ErrorCode.WRONG_KIND, "a transaction cannot write to the internal topic '" + topic.name() + "'");
        }
        long contentBytes = produceRequest.messages().contentBytes();
        long recordBytes = contentBytes
                + (long) count * (RECORD_BYTES_EXPECTED + topic.name().length());
        long leastBytes = (long) count * CommandLimits.messageBytes(MessageRecordLayout.RECORD_BYTES_MIN, 0);
        String problem = shard.limits().commandProblem(Math.max(leastBytes, contentBytes));
        if (problem != null) {
            throw new RejectedException(ErrorCode.TOO_LARGE, problem);
        }
        return Math.min(recordBytes, shard.limits().commandBytesMax());
    }

    private void submit(ProduceRequest produceRequest, SendCommand command, long nowMs) {
        String problem = command.problem(shard.limits());
        if (problem != null) {
            throw new RejectedException(ErrorCode.TOO_LARGE, problem);
        }
        Client client = command.request().client();

        // The server's own send has new ids, and must keep its order with other writes.
        // The repeats of a keyed job all come to one shard.
        boolean mayAskOthers =
                !isFromServer(produceRequest) && produceRequest.options().call().job() == null;
        command.chargeTo(quotaOf(client.payer()), isSendBack(produceRequest));
        TimerCallRule retry = command.retry();
        if (retry == null) {
            submit(command, mayAskOthers);
        } else {
            Callback<Boolean> found = command.request().callback().after(done -> submit(command, mayAskOthers));
            Objects.requireNonNull(retries).find(client, retry, command.heldBytes(), found);
        }

        client.onSent(command.messageCount(), command.recordBytes(), nowMs);
    }

    private void submit(SendCommand command, boolean mayAskOthers) {
        Client client = command.request().client();
        Topic topic = command.request().topic();
        if (mayAskOthers && duplicates.isNeeded(client, topic)) {
            ProduceCallback callback = command.request().callback();
            duplicates.find(
                    client, topic.name(), command.deduplicatedIds(), command.heldBytes(), callback.after(found -> {
                        command.setOriginalsInOtherShards(found);
                        command.submit();
                    }));
        } else {
            command.submit();
        }
    }

    private static void check(ProduceRequest produceRequest, Topic topic, SentProperties properties) {
        if (topic.isCompacted() && !properties.isKeyed()) {
            throw new RejectedException(
                    ErrorCode.KEY_MISSING,
                    "KEYS: none (expected: a key, since the topic '" + topic.name() + "' is compacted)");
        }
        if (properties.isLite()) {
            throw new RejectedException(
                    ErrorCode.WRONG_KIND,
                    PropertyNames.LITE_TOPIC + ": set (expected: none, there are no lite topics)");
        }
        if (produceRequest.options().enforcesMessageType()) {
            Set<MessageType> accepted = MessageType.acceptedBy(topic.config().attributes());
            if (!accepted.contains(properties.kind())) {
                throw new RejectedException(
                        ErrorCode.WRONG_KIND,
                        "the topic '" + topic.name() + "' takes " + accepted + " messages, this one is "
                                + properties.kind());
            }
        }
    }

    private RouteCheck.@Nullable Checked route(ProduceRequest produceRequest, Topic topic, SentProperties properties) {
        SendTarget target = produceRequest.target();
        boolean isOwnSendByKey =
                target instanceof SendTarget.AnyShard && (properties.isOrdered() || properties.isKeyed());
        // The client ends a transaction in the shard that it has chosen, so the message follows its key only
        // afterwards.
        boolean isHalfByKey =
                properties.isTransactional() && properties.isOrdered() && target instanceof SendTarget.AnyQueue;
        return isOwnSendByKey || isHalfByKey ? routes.current(topic) : routes.check(topic, target.routeSize());
    }

    private boolean isExhausted(ProduceRequest produceRequest, String topic, int reconsumeTimes) {
        if (!Names.isRetryTopic(topic)) {
            return false;
        }
        String group = Names.groupOfRetryTopic(topic);
        return ResendRule.isExhausted(
                group(group), reconsumeTimes, produceRequest.options().retryMax(), consumesInOrder.test(group));
    }

    private GroupConfig group(String name) {
        GroupConfig known = shard.catalog().group(name);
        return known == null ? GroupConfig.of(name) : known;
    }
}
