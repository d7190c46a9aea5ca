package io.ternmq.server.isolation;

import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.memory.RemotingSocket;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.BaseRecords;

/** The requests that both bystanders and neighbours send. All are for the first partition of a topic. */
public final class Requests {
    static final int PRODUCE_VERSION = 9;
    static final int FETCH_VERSION = 12;

    private Requests() {}

    /** @param fields names and values in turn, separated by spaces */
    static RemotingSocket remoting(RemotingSocket client, int code, String body, String fields) throws IOException {
        return client.send(code, body, (Object[]) fields.split(" ", -1));
    }

    /** Creates the topic if it is missing. */
    static RemotingSocket send(RemotingSocket client, String topic, String body, String properties) throws IOException {
        int flags = properties.contains("TRAN_MSG") ? 4 : 0;
        return remoting(
                client,
                RequestCode.SEND_MESSAGE_V2,
                body,
                "a " + topic + " b " + topic + " c TBW102 d 1 e 0 f " + flags + " g 0 h 0 i " + properties);
    }

    /** Also commits the offset. */
    static RemotingSocket pull(RemotingSocket client, String group, String topic, long offset, int waitMs)
            throws IOException {
        return remoting(
                client,
                RequestCode.PULL_MESSAGE,
                "",
                "consumerGroup " + group + " topic " + topic + " queueId 0 queueOffset " + offset + " maxMsgNums 32"
                        + " sysFlag " + (waitMs == 0 ? 5 : 7) + " commitOffset " + offset + " suspendTimeoutMillis "
                        + waitMs + " subscription * subVersion 0");
    }

    static RemotingSocket pop(RemotingSocket client, String group, String topic, int waitMs) throws IOException {
        return remoting(
                client,
                RequestCode.POP_MESSAGE,
                "",
                "consumerGroup " + group + " topic " + topic + " queueId -1 maxMsgNums 32 invisibleTime 3600000"
                        + " initMode 0 pollTime " + waitMs);
    }

    static String heartbeat(String clientId, String group, String topic) {
        return """
            {"clientID":"%s","consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY",
            "messageModel":"CLUSTERING","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
            "subscriptionDataSet":[{"topic":"%s","subString":"*","expressionType":"TAG"}]}]}""".formatted(clientId, group, topic);
    }

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    public static SendMessageRequest message(String topic, String body) {
        return SendMessageRequest.newBuilder()
                .addMessages(Message.newBuilder()
                        .setTopic(resource(topic))
                        .setBody(ByteString.copyFromUtf8(body))
                        .setSystemProperties(SystemProperties.newBuilder()
                                .setMessageId(UUID.randomUUID().toString())
                                .setMessageType(MessageType.NORMAL)
                                .setBodyEncoding(Encoding.IDENTITY)))
                .build();
    }

    public static ReceiveMessageRequest receive(String group, String topic, int waitS) {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(resource(group))
                .setMessageQueue(MessageQueue.newBuilder().setTopic(resource(topic)))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*"))
                .setBatchSize(1)
                .setInvisibleDuration(Duration.newBuilder().setSeconds(600))
                .setLongPollingTimeout(Duration.newBuilder().setSeconds(waitS))
                .build();
    }

    static ProduceRequestData produce(String topic, BaseRecords records) {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    static FetchRequestData fetch(String topic, long offset) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        return new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
    }
}
