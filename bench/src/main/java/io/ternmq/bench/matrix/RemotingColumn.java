package io.ternmq.bench.matrix;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;

/**
 * RocketMQ's remoting client, with threads that send synchronously, and a thread that pulls for each queue. The push
 * consumer sends the same requests, but takes over a second to start.
 */
@SuppressWarnings("deprecation") // the client has no other way to pull, to search, or to its admin requests
final class RemotingColumn implements Column, TransactionListener {
    private static final int TIMEOUT_MS = 30_000;
    private static final int PULL_COUNT = 32;
    private static final int SHORTEST_DELAY_LEVEL = 1;
    private static final int DEAD_LETTER_LEVEL = -1;

    private final String nameServer;
    private final String broker;
    private final boolean isPeer;
    private final Map<String, DefaultMQPullConsumer> consumers = new HashMap<>();
    private final TransactionMQProducer producer = new TransactionMQProducer("matrix");

    RemotingColumn(String nameServer, String broker, boolean isPeer) throws MQClientException {
        this.nameServer = nameServer;
        this.broker = broker;
        this.isPeer = isPeer;
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.setTransactionListener(this);
        producer.start();
    }

    @Override
    public Set<Row> rows() {
        Set<Row> rows = EnumSet.range(Row.PLAIN, Row.DELAYED);
        rows.addAll(Set.of(Row.FILTERED, Row.TRANSACTIONAL, Row.RETRIES, Row.SEARCH));
        rows.addAll(isPeer ? Set.of() : Set.of(Row.DEAD_LETTERS));
        return rows;
    }

    @Override
    public long delayMs() {
        return 1_000;
    }

    @Override
    public void create(Sample sample) throws Exception {
        create(sample, JavaColumn.PARTITIONS);
        if (sample.row() == Row.RETRIES) {
            createTopic(retryTopic(sample), 1, Map.of());
        }
        var consumer = new DefaultMQPullConsumer(sample.topic());
        consumer.setNamesrvAddr(nameServer);
        consumer.setInstanceName(producer.getInstanceName()); // shares its connections
        consumer.start();
        consumers.put(sample.topic(), consumer);
    }

    private static String retryTopic(Sample sample) {
        return "%RETRY%" + sample.topic();
    }

    /** Creates the topic and the group. */
    void create(Sample sample, int queues) throws Exception {
        String type = switch (sample.row()) {
            case ORDERED -> "FIFO";
            case DELAYED -> "DELAY";
            case TRANSACTIONAL -> "TRANSACTION";
            default -> "NORMAL";
        };
        createTopic(sample.topic(), queues, Map.of("+message.type", type));
        var group = new SubscriptionGroupConfig();
        group.setGroupName(sample.topic());
        group.setConsumeMessageOrderly(sample.row() == Row.ORDERED);
        api().createSubscriptionGroup(broker, group, TIMEOUT_MS);
    }

    private void createTopic(String name, int queues, Map<String, String> attributes) throws Exception {
        var topic = new TopicConfig(name, queues, queues);
        topic.setAttributes(attributes);
        api().createTopic(broker, "TBW102", topic, TIMEOUT_MS);
        while (!isRouted(name)) {
            Thread.sleep(5); // RocketMQ's broker tells its name server in the background
        }
    }

    private boolean isRouted(String topic) {
        try {
            return !producer.fetchPublishMessageQueues(topic).isEmpty();
        } catch (MQClientException notYet) {
            return false;
        }
    }

    private MQClientAPIImpl api() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    @Override
    public void send(Sample sample) throws Exception {
        sample.inParallel(number -> call(sample, number));
    }

    @Override
    public void call(Sample sample, int number) throws Exception {
        var message = new Message(sample.topic(), sample.tag(number), sample.key(number), sample.body(number));
        if (sample.delayMs() > 0) {
            message.setDelayTimeMs(sample.delayMs());
        }
        SendResult result = switch (sample.row()) {
            case ORDERED -> producer.send(message, (queues, sent, _) -> queues.get(number % queues.size()), 0);
            case TRANSACTIONAL -> producer.sendMessageInTransaction(message, null);
            default -> producer.send(message);
        };
        CellRound.require(result.getSendStatus() == SendStatus.SEND_OK, "a send was not stored safely");
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws Exception {
        List<MessageQueue> queues = new ArrayList<>(producer.fetchPublishMessageQueues(sample.topic()));
        if (sample.row() == Row.RETRIES) {
            queues.addAll(producer.fetchPublishMessageQueues(retryTopic(sample)));
        }
        DefaultMQPullConsumer consumer = Objects.requireNonNull(consumers.remove(sample.topic()));
        Sample.onThreads(thread -> {
            if (thread < queues.size()) {
                pull(consumer, queues.get(thread), sample, deliveries);
            }
        });
        return consumer::shutdown;
    }

    private static void pull(DefaultMQPullConsumer consumer, MessageQueue queue, Sample sample, Deliveries deliveries)
            throws Exception {
        String tags = sample.row() == Row.FILTERED ? Sample.WANTED_TAG : "*";
        int level = sample.row() == Row.RETRIES ? SHORTEST_DELAY_LEVEL : DEAD_LETTER_LEVEL;
        for (long offset = 0; !deliveries.isOver(); ) {
            PullResult result = consumer.pull(queue, tags, offset, PULL_COUNT);
            for (MessageExt message : Objects.requireNonNullElse(result.getMsgFoundList(), List.<MessageExt>of())) {
                if (!deliveries.handle(message.getBody())) {
                    consumer.sendMessageBack(message, level, queue.getBrokerName());
                }
            }
            if (result.getNextBeginOffset() == offset) {
                Thread.sleep(5); // a long poll would outlast the last message of another queue
            }
            offset = result.getNextBeginOffset();
        }
    }

    @Override
    public void list(Listing listing, Sample sample, int number, Deliveries deliveries) throws Exception {
        producer.queryMessage(sample.topic(), sample.key(number), PAGE, 0, Long.MAX_VALUE)
                .getMessageList()
                .forEach(message -> deliveries.add(message.getBody()));
    }
}
