package io.ternmq.server.isolation;

import static io.ternmq.admin.problem.LimitKind.CONNECTIONS;
import static io.ternmq.admin.problem.LimitKind.DEDUPLICATION_IDS;
import static io.ternmq.admin.problem.LimitKind.MEMORY_CONNECTIONS;
import static io.ternmq.admin.problem.LimitKind.MEMORY_LEASES;
import static io.ternmq.admin.problem.LimitKind.MEMORY_METADATA;
import static io.ternmq.admin.problem.LimitKind.MEMORY_SUBSCRIPTIONS;
import static io.ternmq.admin.problem.LimitKind.MEMORY_TRANSACTIONS;
import static io.ternmq.admin.problem.LimitKind.MEMORY_WAITING;
import static io.ternmq.admin.problem.LimitKind.MQTT_RETAINED;
import static io.ternmq.admin.problem.LimitKind.MQTT_SESSIONS;
import static io.ternmq.admin.problem.LimitKind.MQTT_WILLS;
import static io.ternmq.admin.problem.LimitKind.PENDING_TRANSACTIONS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.memory.MqttSocket;
import io.ternmq.server.memory.RemotingSocket;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** Neighbours that create ever more of something, as an application with a leak does. */
final class MultiplyingNeighbours {
    private static final int STEPS_MAX = 50_000;
    private static final int WIDE = 200;
    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    static final List<Neighbour> ALL = List.of(
            clients(
                    "Kafka connections",
                    CONNECTIONS,
                    (host, name) -> i -> isAccepted(host.kafka(name)
                            .send(new ApiVersionsRequestData(), 0)
                            .read())),
            clients(
                    "remoting connections",
                    CONNECTIONS,
                    (host, name) -> i -> isAccepted(host.remoting().send(RequestCode.GET_BROKER_CLUSTER_INFO, ""))),
            clients("gRPC connections", CONNECTIONS, (host, name) -> i -> {
                Socket socket = host.socket(host.node().grpc());
                socket.getOutputStream().write(HTTP2_PREFACE.getBytes(ISO_8859_1));
                var frames = new DataInputStream(socket.getInputStream());
                for (boolean isAcknowledged = false; !isAcknowledged; ) { // the server's SETTINGS come in any case
                    int lengthAndType = frames.readInt();
                    isAcknowledged = frames.readByte() == 1 && (byte) lengthAndType == 4;
                    frames.skipNBytes(Integer.BYTES + (long) (lengthAndType >>> Byte.SIZE));
                }
                return true;
            }),
            new Neighbour(
                    Neighbour.Kind.MULTIPLIES_CLIENTS,
                    "HTTP connections",
                    Set.of(MEMORY_CONNECTIONS, CONNECTIONS),
                    STEPS_MAX,
                    (host, name) -> i -> host.http().call("GET", "absent", "").status() > 0),
            clients(
                    "MQTT connections",
                    CONNECTIONS,
                    (host, name) -> i -> isAccepted(host.mqtt().connect(name + i, MqttSocket.NONE))),
            clients("persistent MQTT sessions", MQTT_SESSIONS, (host, name) -> i -> {
                try (MqttSocket client = host.mqtt()) {
                    return isAccepted(client.connect(name + i, MqttSocket.PERSISTENT));
                }
            }),
            new Neighbour(
                    Neighbour.Kind.MULTIPLIES_CLIENTS,
                    "MQTT wills",
                    Set.of(MQTT_WILLS, MEMORY_SUBSCRIPTIONS, MEMORY_METADATA),
                    STEPS_MAX,
                    (host, name) -> i -> isAccepted(
                            host.mqtt().connect(0x04, MqttSocket.NONE, name + i, 0, name + "/w", "x".repeat(60_000)))),
            clients("retained MQTT messages", MQTT_RETAINED, (host, name) -> {
                MqttSocket client = connect(host, name);
                return i -> isAccepted(client.publish(name + "/" + i, new byte[1], 1, true));
            }),
            clients(
                    "MQTT subscriptions",
                    MEMORY_SUBSCRIPTIONS,
                    (host, name) -> i -> isAccepted(connect(host, name + i)
                            .subscribe(
                                    1,
                                    IntStream.range(0, 1_000)
                                            .mapToObj(f -> name + "/" + i + "/" + f)
                                            .toList()))),
            clients("members of remoting groups", MEMORY_SUBSCRIPTIONS, (host, name) -> i -> {
                String groups = IntStream.range(0, 500)
                        .mapToObj(group -> "{\"groupName\":\"" + name + i + "-" + group + "\"}")
                        .collect(Collectors.joining(","));
                String heartbeat = "{\"clientID\":\"" + name + i + "\",\"producerDataSet\":[" + groups + "]}";
                return isAccepted(host.remoting().send(RequestCode.HEART_BEAT, heartbeat));
            }),
            clients("remoting long polls", MEMORY_WAITING, MultiplyingNeighbours::longPolls),
            clients("gRPC long polls", MEMORY_WAITING, MultiplyingNeighbours::grpcPolls),
            clients("topics, over HTTP", MEMORY_METADATA, (host, name) -> {
                HttpSocket client = host.http();
                return i ->
                        client.call("PUT", "topics/" + name + i, partitions(i)).status() < 300;
            }),
            clients("topics, over Kafka", MEMORY_METADATA, MultiplyingNeighbours::kafkaTopics),
            one("remoting groups", Set.of(MEMORY_METADATA), (host, name) -> {
                RemotingSocket client = withTopic(host, name, WIDE).remoting();
                return i -> pipelined(
                        client,
                        100,
                        each -> Requests.remoting(
                                client,
                                RequestCode.UPDATE_CONSUMER_OFFSET,
                                "",
                                "consumerGroup " + name + i + "-" + each + " topic " + name
                                        + " queueId 199 commitOffset 0"));
            }),
            one("groups that lease many partitions", Set.of(MEMORY_LEASES, MEMORY_METADATA), (host, name) -> {
                RemotingSocket client = withTopic(host, name, WIDE).remoting();
                return i -> Set.of(0, 210)
                        .contains(Requests.pop(client, name + i, name, 0).read().code());
            }),
            one("Kafka's committed offsets", Set.of(MEMORY_METADATA), MultiplyingNeighbours::kafkaOffsets),
            one("members of Kafka groups", Set.of(MEMORY_SUBSCRIPTIONS, MEMORY_METADATA), MultiplyingNeighbours::joins),
            one("idempotent Kafka producers", Set.of(MEMORY_TRANSACTIONS), MultiplyingNeighbours::kafkaProducers),
            one("pending transactional messages", Set.of(MEMORY_TRANSACTIONS, PENDING_TRANSACTIONS), (host, name) -> {
                RemotingSocket client = withTopic(host, name, 1).remoting();
                String properties = "TRAN_MSG\\u0001true\\u0002PGROUP\\u0001" + name + "\\u0002UNIQ_KEY\\u0001";
                return i -> pipelined(
                        client, 200, each -> Requests.send(client, name, "x", properties + i + "-" + each + "\\u0002"));
            }),
            one("deduplication ids", Set.of(MEMORY_TRANSACTIONS, DEDUPLICATION_IDS), (host, name) -> {
                HttpSocket client = host.http();
                client.call("PUT", "topics/" + name, "{\"attributes\":{\"deduplication.window\":\"1h\"}}");
                return i -> client.call("POST", "topics/" + name + "/messages/batch", batch())
                                .status()
                        < 300;
            }),
            one("keyed jobs", Set.of(MEMORY_TRANSACTIONS, LimitKind.KEYED_JOBS), (host, name) -> {
                RemotingSocket client = withTopic(host, name, 1).remoting();
                // Even a cancellation that finds no job leaves its outcome.
                return i -> pipelined(
                        client,
                        1_000,
                        each -> Requests.remoting(
                                client,
                                RequestCode.TERN_JOB,
                                "",
                                "topic " + name + " job "
                                        + String.join("\\u0020", "CANCEL", "0", i + "-" + each, "key")));
            }),
            new Neighbour(Neighbour.Kind.MULTIPLIES, "timers", Set.of(), 50, (host, name) -> {
                RemotingSocket client = withTopic(host, name, 1).remoting();
                return i -> pipelined(
                        client, 200, each -> Requests.send(client, name, "x", "TIMER_DELAY_SEC\\u00013600\\u0002"));
            }));

    private MultiplyingNeighbours() {}

    private static Neighbour clients(String description, LimitKind limit, Neighbour.Start start) {
        return new Neighbour(Neighbour.Kind.MULTIPLIES_CLIENTS, description, Set.of(limit), STEPS_MAX, start);
    }

    private static Neighbour one(String description, Set<LimitKind> limits, Neighbour.Start start) {
        return new Neighbour(Neighbour.Kind.MULTIPLIES, description, limits, STEPS_MAX, start);
    }

    private static boolean isAccepted(AbstractResponse response) {
        return Set.of(Errors.NONE).containsAll(response.errorCounts().keySet());
    }

    private static boolean isAccepted(RemotingSocket client) throws IOException {
        return client.read().rejection() == null;
    }

    private static boolean isAccepted(MqttSocket client) throws IOException {
        return client.read().rejection() == null;
    }

    private interface Request {
        RemotingSocket send(int index) throws IOException;
    }

    private static boolean pipelined(RemotingSocket client, int count, Request request) throws IOException {
        for (int i = 0; i < count; i++) {
            request.send(i);
        }
        boolean areAccepted = true;
        for (int i = 0; i < count; i++) {
            areAccepted &= isAccepted(client);
        }
        return areAccepted;
    }

    static MqttSocket connect(Host host, String clientId) throws IOException {
        MqttSocket client = host.mqtt().connect(clientId, MqttSocket.NONE);
        client.read();
        return client;
    }

    static Host withTopic(Host host, String topic, int partitions) throws IOException {
        host.http().call("PUT", "topics/" + topic, "{\"partitions\":" + partitions + "}");
        return host;
    }

    /** Wide topics fill the memory quickly, and narrow ones fill the gap that those leave. */
    private static int partitionCount(int step) {
        return step % 2 == 0 ? 2_000 : 1;
    }

    private static String partitions(int step) {
        return "{\"partitions\":" + partitionCount(step) + "}";
    }

    private static String batch() {
        return "{\"messages\":[" + String.join(",", Collections.nCopies(2_000, "{\"body\":\"x\"}")) + "]}";
    }

    /** A poll that is accepted gets no response, so another request marks the end of each step. */
    private static Neighbour.Step longPolls(Host host, String name) throws IOException {
        withTopic(host, name, 1);
        return i -> {
            RemotingSocket client = host.remoting();
            for (int poll = 0; poll < 250; poll++) {
                Requests.pull(client, name, name, 0, 60_000);
                Requests.pop(client, name + "-pops", name, 60_000);
            }
            String fields = "consumerGroup " + name + " topic " + name + " queueId 0";
            return isAccepted(Requests.remoting(client, RequestCode.POLLING_INFO, "", fields));
        };
    }

    private static Neighbour.Step grpcPolls(Host host, String name) throws IOException {
        withTopic(host, name, 1);
        var hasEnded = new AtomicBoolean();
        return i -> {
            ManagedChannel channel = host.grpc(name + i);
            for (int poll = 0; poll < 200; poll++) {
                var call = channel.newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
                call.start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                hasEnded.set(true);
                            }
                        },
                        new Metadata());
                call.request(2);
                call.sendMessage(Requests.receive(name, name, 60));
                call.halfClose();
            }
            var _ = MessagingServiceGrpc.newBlockingStub(channel).sendMessage(Requests.message(name + "-x", "x"));
            return !hasEnded.get();
        };
    }

    private static Neighbour.Step kafkaTopics(Host host, String name) throws IOException {
        KafkaSocket client = host.kafka(name);
        return i -> {
            var request = new CreateTopicsRequestData();
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(name + i)
                            .setNumPartitions(partitionCount(i))
                            .setReplicationFactor((short) -1));
            return isAccepted(client.send(request, 5).read());
        };
    }

    private static Neighbour.Step kafkaOffsets(Host host, String name) throws IOException {
        int count = 2_000;
        KafkaSocket client = withTopic(host, name, count).kafka(name);
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName(name)
                .setPartitions(IntStream.range(0, count)
                        .mapToObj(
                                id -> new OffsetCommitRequestData.OffsetCommitRequestPartition().setPartitionIndex(id))
                        .toList());
        return i -> isAccepted(
                client.send(new OffsetCommitRequestData().setGroupId(name + i).setTopics(List.of(topic)), 8)
                        .read());
    }

    private static Neighbour.Step joins(Host host, String name) throws IOException {
        KafkaSocket client = host.kafka(name);
        return i -> {
            var request = new JoinGroupRequestData()
                    .setGroupId(name + i)
                    .setSessionTimeoutMs(600_000)
                    .setRebalanceTimeoutMs(600_000)
                    .setProtocolType("jobs");
            request.protocols()
                    .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                            .setName("any")
                            .setMetadata(new byte[i % 2 == 0 ? 20_000 : 20]));
            return isAccepted(client.send(request, 3).read());
        };
    }

    private static Neighbour.Step kafkaProducers(Host host, String name) throws IOException {
        KafkaSocket client = withTopic(host, name, WIDE).kafka(name);
        return i -> {
            var init = new InitProducerIdRequestData().setTransactionalId(null);
            long id = ((InitProducerIdResponse) client.send(init, 2).read())
                    .data()
                    .producerId();
            MemoryRecords records = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]));
            ProduceRequestData request = Requests.produce(name, records);
            request.topicData()
                    .iterator()
                    .next()
                    .setPartitionData(IntStream.range(0, WIDE)
                            .mapToObj(partition -> new ProduceRequestData.PartitionProduceData()
                                    .setIndex(partition)
                                    .setRecords(records))
                            .toList());
            return isAccepted(client.send(request, Requests.PRODUCE_VERSION).read());
        };
    }
}
