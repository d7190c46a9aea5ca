package io.ternmq.server.isolation;

import apache.rocketmq.v2.MessagingServiceGrpc;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.memory.MqttSocket;
import io.ternmq.server.memory.RemotingSocket;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Neighbours that keep the server busy. The first four take their requests from each protocol's own list, so a new type
 * of request needs no new row.
 */
final class BusyNeighbours {
    static final List<Neighbour> ALL = List.of(
            repeats("every Kafka request", BusyNeighbours::everyKafkaRequest),
            repeats("every remoting request", BusyNeighbours::everyRemotingRequest),
            repeats("every gRPC call", BusyNeighbours::everyGrpcCall),
            repeats("every HTTP query", BusyNeighbours::everyHttpQuery),
            repeats("an MQTT client that takes over its own session", (host, name) -> i -> {
                try (MqttSocket client = host.mqtt().connect(name, MqttSocket.PERSISTENT)) {
                    client.subscribe(1, List.of(name + "/#")).send(0xC0).read();
                    return true;
                }
            }),
            repeats("failed logins", (host, name) -> {
                HttpSocket client = host.http();
                String login = "{\"user\":\"" + name + "\",\"password\":\"not the password\"}";
                return i -> client.call("POST", "login", login).status() > 0;
            }),
            repeats("forbidden sends", (host, name) -> {
                host.http().call("PUT", "topics/" + name, "{\"writable\":false}");
                RemotingSocket client = host.remoting();
                return i -> Requests.send(client, name, "x", "").read().code() > 0;
            }),
            repeats("a member that joins and leaves", (host, name) -> i -> {
                try (RemotingSocket client = host.remoting()) {
                    return client.send(RequestCode.HEART_BEAT, Requests.heartbeat(name + i, name, name))
                                    .read()
                                    .code()
                            == 0;
                }
            }),
            heavy("metadata of 10,000 partitions", (host, name) -> {
                KafkaSocket client =
                        MultiplyingNeighbours.withTopic(host, name, 10_000).kafka(name);
                return i -> client.send(new MetadataRequestData().setTopics(null), 9)
                                .read()
                        != null;
            }),
            heavy("the largest messages", (host, name) -> {
                KafkaSocket client =
                        MultiplyingNeighbours.withTopic(host, name, 1).kafka(name);
                var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[4_000_000]));
                return i -> client.send(Requests.produce(name, records), Requests.PRODUCE_VERSION)
                                .read()
                        != null;
            }),
            heavy("a reader of a backlog", (host, name) -> {
                KafkaSocket client = withBacklog(host, name).kafka(name);
                return i -> client.send(Requests.fetch(name, i % 40 * 500L), Requests.FETCH_VERSION)
                                .read()
                        != null;
            }),
            heavy("a search that finds nothing", (host, name) -> {
                HttpSocket client = withBacklog(host, name).http();
                return i -> client.call("GET", "topics/" + name + "/messages?text=absent", "")
                                .status()
                        == 200;
            }),
            heavy("an MQTT subscriber of everything that never acknowledges", (host, name) -> {
                MqttSocket client = MultiplyingNeighbours.connect(host, name).subscribe(1, List.of("#", "+/#", "+/+"));
                return i -> client.send(0xC0).read().type() != MqttSocket.CLOSED;
            }),
            heavy("backups", (host, name) -> {
                HttpSocket client = withBacklog(host, name).http();
                return i -> client.call("POST", "backups", "").status() != 404;
            }));

    private BusyNeighbours() {}

    private static Neighbour repeats(String description, Neighbour.Start start) {
        return new Neighbour(Neighbour.Kind.REPEATS, description, Set.of(), 300, start);
    }

    private static Neighbour heavy(String description, Neighbour.Start start) {
        return new Neighbour(Neighbour.Kind.IS_HEAVY, description, Set.of(), 10, start);
    }

    private static Host withBacklog(Host host, String topic) throws IOException {
        KafkaSocket client = MultiplyingNeighbours.withTopic(host, topic, 1).kafka(topic);
        var records = new SimpleRecord[500];
        Arrays.fill(records, new SimpleRecord(new byte[1_000]));
        for (int i = 0; i < 40; i++) {
            var batch = MemoryRecords.withRecords(Compression.NONE, records);
            client.send(Requests.produce(topic, batch), Requests.PRODUCE_VERSION)
                    .read();
        }
        return host;
    }

    /** Does not wait for the responses, because some requests get none. */
    private static Neighbour.Step everyKafkaRequest(Host host, String name) throws IOException {
        var versions = (ApiVersionsResponse)
                host.kafka(name).send(new ApiVersionsRequestData(), 0).read();
        var apis = List.copyOf(versions.data().apiKeys());
        return i -> {
            var api = apis.get(i % apis.size());
            ApiMessageType type = ApiMessageType.fromApiKey(api.apiKey());
            KafkaSocket client = host.kafka(name);
            try {
                var request = type.newRequest();
                int version = Math.min(api.maxVersion(), type.highestSupportedVersion(false));
                client.send(type == ApiMessageType.PRODUCE ? Requests.produce(name, null) : request, version)
                        .read();
            } catch (IOException | RuntimeException rejected) {
                // An empty request may be malformed.
            } finally {
                client.close();
            }
            return true;
        };
    }

    private static Neighbour.Step everyRemotingRequest(Host host, String name) throws Exception {
        List<Integer> codes = new ArrayList<>();
        for (Field constant : RequestCode.class.getFields()) {
            if (constant.getType() == int.class) {
                codes.add(constant.getInt(null));
            }
        }
        RemotingSocket client = MultiplyingNeighbours.withTopic(host, name, 1).remoting();
        String fields = "topic " + name + " consumerGroup " + name + " queueId 0";
        return i -> {
            Requests.remoting(client, codes.get(i % codes.size()), "", fields);
            return client.send(RequestCode.GET_BROKER_CLUSTER_INFO, "").read().code() != -1;
        };
    }

    private static Neighbour.Step everyGrpcCall(Host host, String name) {
        ManagedChannel channel = host.grpc(name);
        var methods = List.copyOf(MessagingServiceGrpc.getServiceDescriptor().getMethods());
        return i -> callWithEmptyRequest(channel, methods.get(i % methods.size())) != Status.Code.UNAVAILABLE;
    }

    private static <Q, R> Status.Code callWithEmptyRequest(ManagedChannel channel, MethodDescriptor<Q, R> method) {
        var end = new CompletableFuture<Status>();
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(method.parseRequest(InputStream.nullInputStream()));
        call.halfClose();
        return end.join().getCode();
    }

    private static Neighbour.Step everyHttpQuery(Host host, String name) throws IOException {
        HttpSocket client = MultiplyingNeighbours.withTopic(host, name, 1).http();
        List<String> paths = new ObjectMapper()
                .readTree(client.succeed("GET", "openapi.json", "")).path("paths").properties().stream()
                        .filter(path ->
                                path.getValue().has("get") && path.getKey().startsWith("/api/v1/"))
                        .map(path ->
                                path.getKey().substring("/api/v1/".length()).replaceAll("\\{[^}]*}", name))
                        .filter(path -> !path.equals("events")) // its response never ends
                        .toList();
        return i -> client.call("GET", paths.get(i % paths.size()), "").status() > 0;
    }
}
