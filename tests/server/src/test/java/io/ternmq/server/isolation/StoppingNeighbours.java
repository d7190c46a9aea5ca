package io.ternmq.server.isolation;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.server.memory.MqttSocket;
import io.ternmq.server.memory.RemotingSocket;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** Neighbours that stop in the middle of something, as a frozen process or a dead network does. */
final class StoppingNeighbours {
    /** Enough readers of a large message to want twice the memory that a port has for responses. */
    private static final int READERS = 16;

    private static final int LARGE_BYTES = 3_000_000;
    private static final Set<LimitKind> UNREAD =
            Set.of(LimitKind.RESPONSE_MEMORY, LimitKind.CONNECTION_STALL, LimitKind.MQTT_SLOW_SUBSCRIBER);

    static final List<Neighbour> ALL = List.of(
            reader("Kafka consumers that never read", (host, name) -> i -> {
                KafkaSocket client = host.kafka(name);
                for (int offset = 0; offset < 3; offset++) {
                    client.send(Requests.fetch(name, offset), Requests.FETCH_VERSION);
                }
                return true;
            }),
            reader("remoting consumers that never read", (host, name) -> i -> {
                RemotingSocket client = host.remoting();
                for (int offset = 0; offset < 3; offset++) {
                    Requests.pull(client, name, name, offset, 30_000).flush();
                }
                return true;
            }),
            reader("gRPC consumers that never read", (host, name) -> i -> {
                start(host, name, name + i);
                var call = host.grpc(name).newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {}, new Metadata());
                call.sendMessage(Requests.receive(name + i, name, 30));
                call.halfClose();
                return true;
            }),
            reader("HTTP consumers that never read", (host, name) -> i -> {
                start(host, name, name + i);
                HttpSocket client = host.http();
                for (int take = 0; take < 3; take++) {
                    client.send("POST", "groups/" + name + i + "/take?wait=30s&topic=" + name, 0, "");
                }
                return true;
            }),
            subscribers("MQTT subscribers with QoS 0 that never read", 0, MqttSocket.NONE),
            subscribers("MQTT subscribers with QoS 1 that never read", 1, MqttSocket.NONE),
            subscribers("persistent MQTT subscribers that never read", 1, MqttSocket.PERSISTENT),
            stops("groups that never acknowledge", Set.of(), 2_000, StoppingNeighbours::neverAcknowledge),
            stops("half of a Kafka request", Set.of(LimitKind.IN_FLIGHT_BYTES), 120, (host, name) -> i -> {
                int bytes = Math.max(16, 4 << 20 >> (i / 6)); // ever smaller, to fill every gap
                write(host.socket(host.node().kafka()), ByteBuffer.allocate(12).putInt(bytes));
                return true;
            }),
            stops("half of a remoting request", Set.of(LimitKind.UNPARSED_BYTES), 40, (host, name) -> i -> {
                ByteBuffer half =
                        ByteBuffer.allocate(1 << 20).putInt(4_000_000).putInt(2).put(new byte[] {'{', '}'});
                write(host.socket(host.node().remoting()), half);
                return true;
            }),
            stops("half of an MQTT packet", Set.of(LimitKind.IN_FLIGHT_BYTES), 60, (host, name) -> i -> {
                MqttSocket client = host.mqtt().connect(name + i, MqttSocket.NONE);
                client.sendHeader(0x30, 4_000_000 >> (i / 10))
                        .write(new byte[1_000])
                        .flush();
                return true;
            }),
            stops("half of an HTTP request", Set.of(), 60, (host, name) -> i -> {
                int bytes = 4_000_000 >> (i / 10);
                host.http().send("POST", "topics/" + name + "/messages", bytes, "x".repeat(bytes / 2));
                return true;
            }),
            stops("open Kafka transactions", Set.of(), 200, StoppingNeighbours::openTransactions));

    private StoppingNeighbours() {}

    private static Neighbour stops(String description, Set<LimitKind> reaches, int steps, Neighbour.Start start) {
        return new Neighbour(Neighbour.Kind.STOPS, description, reaches, steps, start);
    }

    private static void write(Socket socket, ByteBuffer bytes) throws IOException {
        socket.getOutputStream().write(bytes.array(), bytes.arrayOffset(), bytes.capacity());
    }

    private static Neighbour reader(String description, Neighbour.Start start) {
        return stops(description, UNREAD, READERS, (host, name) -> {
            HttpSocket client = host.http();
            client.succeed("PUT", "topics/" + name, "{\"partitions\":1}");
            for (int i = 0; i < 3; i++) {
                if (client.call("POST", "topics/" + name + "/messages", "x".repeat(LARGE_BYTES))
                                .status()
                        >= 300) {
                    throw new IOException("another neighbour has filled the memory");
                }
            }
            return start.on(host, name);
        });
    }

    /** Lets the group start at the topic's first message. */
    private static void start(Host host, String topic, String group) throws IOException {
        HttpSocket client = host.http();
        client.call("PUT", "groups/" + group, "{}");
        client.call("POST", "groups/" + group + "/reset", "{\"topic\":\"" + topic + "\",\"to\":\"earliest\"}");
    }

    /** Each subscriber has a name of its own, so that they cannot share their messages' memory. */
    private static Neighbour subscribers(String description, int qos, byte[] properties) {
        int count = 20;
        return stops(description, Set.of(), count * 300, (host, name) -> {
            for (int i = 0; i < count; i++) {
                MqttSocket client = host.mqtt().connect(name + i, properties);
                client.read();
                client.subscribe(qos, List.of(name + "/" + i)).read();
            }
            MqttSocket publisher = host.mqtt().connect(name, MqttSocket.NONE);
            publisher.read();
            byte[] payload = new byte[20_000];
            return i -> publisher
                            .publish(name + "/" + i % count, payload, 1, false)
                            .read()
                            .rejection()
                    == null;
        });
    }

    private static Neighbour.Step neverAcknowledge(Host host, String name) throws IOException {
        HttpSocket http = host.http();
        http.call("PUT", "topics/" + name, "{\"partitions\":1}");
        String batch = "{\"messages\":[" + String.join(",", Collections.nCopies(2_000, "{\"body\":\"x\"}")) + "]}";
        http.call("POST", "topics/" + name + "/messages/batch", batch);
        RemotingSocket client = host.remoting();
        return i -> Requests.pop(client, name + i / 60, name, 0).read().code() != -1;
    }

    private static Neighbour.Step openTransactions(Host host, String name) throws IOException {
        host.http().call("PUT", "topics/" + name, "{\"partitions\":1}");
        KafkaSocket client = host.kafka(name);
        return i -> {
            var init =
                    new InitProducerIdRequestData().setTransactionalId(name + i).setTransactionTimeoutMs(600_000);
            var producer = ((InitProducerIdResponse) client.send(init, 2).read()).data();
            var add = new AddPartitionsToTxnRequestData()
                    .setV3AndBelowTransactionalId(name + i)
                    .setV3AndBelowProducerId(producer.producerId())
                    .setV3AndBelowProducerEpoch(producer.producerEpoch());
            add.v3AndBelowTopics()
                    .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                            .setName(name)
                            .setPartitions(List.of(0)));
            client.send(add, 3).read();
            return true;
        };
    }
}
