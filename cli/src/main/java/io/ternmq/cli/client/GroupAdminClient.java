package io.ternmq.cli.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.OffsetRange;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Manages consumer groups. Thread-safe. */
public final class GroupAdminClient {

    private static final long END = -1;

    private final AdminConnection adminConnection;
    private final Map<Partition, CompletableFuture<Long>> beginOffsets = new ConcurrentHashMap<>();

    public GroupAdminClient(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
    }

    /** Returns the configuration of every group in the cluster, sorted by name. */
    public Map<String, JsonObject> configs() {
        List<JsonObject> tables = adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, "list the groups")
                .expect(broker, response -> JsonObject.read(response.body()).object("subscriptionGroupTable")));
        Map<String, JsonObject> configs = new TreeMap<>();
        tables.forEach(table -> table.names().forEach(name -> configs.put(name, table.object(name))));
        return configs;
    }

    /** Returns a group's settings; empty if it does not exist. */
    public Optional<GroupSettings> settings(String group) {
        return Optional.ofNullable(configs().get(group)).map(GroupSettings::of);
    }

    /** Creates or updates a group on every broker. */
    public void put(String group, GroupSettings settings) {
        adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, "create group " + group)
                .body(settings.toBody())
                .expect(broker));
    }

    /** Deletes a group and its offsets on every broker. */
    public void delete(String group) {
        adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.DELETE_SUBSCRIPTIONGROUP, "delete group " + group)
                .field("groupName", group)
                .field("cleanOffset", true)
                .expect(broker));
    }

    /** Returns the exception for an unknown group, with a spelling suggestion. */
    public InvalidRequestException missing(String group) {
        String suggestion = NearestWord.of(group, List.copyOf(configs().keySet()))
                .map(name -> "; did you mean '" + name + "'?")
                .orElse("");
        return new InvalidRequestException(
                "group '" + group + "' does not exist" + suggestion + " (expected: one that 'tern group list' shows)");
    }

    /** Returns the group's connected members, sorted by client id. */
    public List<GroupClient> clients(String group) {
        String what = "list the members of group " + group;
        Map<String, GroupClient> clients = new TreeMap<>();
        List<List<JsonObject>> responses = adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.GET_CONSUMER_CONNECTION_LIST, what)
                .field("consumerGroup", group)
                .to(broker, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS ->
                        JsonObject.read(response.body()).objects("connectionSet");
                    case ResponseCode.CONSUMER_NOT_ONLINE -> List.of();
                    default -> throw WireErrors.rejected(what, response);
                }));
        responses.stream()
                .flatMap(Collection::stream)
                .map(GroupClient::of)
                .forEach(client -> clients.put(client.clientId(), client));
        return List.copyOf(clients.values());
    }

    /** Returns the group's committed offsets, sorted by topic, broker and queue id. */
    public List<GroupProgress> progress(String group) {
        List<List<GroupProgress>> responses = adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.GET_CONSUME_STATS, "get the offsets of group " + group)
                .field("consumerGroup", group)
                .expect(broker, GroupAdminClient::rows));
        return adminConnection
                .await(all(responses.stream()
                        .flatMap(Collection::stream)
                        .map(this::withBegin)
                        .toList()))
                .stream()
                .sorted(Comparator.comparing(GroupProgress::queue))
                .toList();
    }

    /**
     * Expired messages do not count as lag. The response lacks the first retained offset, so it is looked up for each
     * lagging queue.
     */
    private CompletableFuture<GroupProgress> withBegin(GroupProgress progress) {
        return progress.lag() == 0
                ? CompletableFuture.completedFuture(progress)
                : beginOffsets
                        .computeIfAbsent(
                                progress.queue(),
                                queue -> adminConnection.offsets().range(queue).thenApply(OffsetRange::begin))
                        .thenApply(begin -> new GroupProgress(
                                progress.queue(), begin, progress.endOffset(), progress.consumerOffset()));
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    private static List<GroupProgress> rows(RemotingFrame response) {
        JsonObject table = JsonObject.readWithObjectKeys(response.body()).object("offsetTable");
        return table.names().stream()
                .map(queue -> row(QueueKey.read(queue), table.object(queue)))
                .toList();
    }

    private static GroupProgress row(Partition queue, JsonObject offsets) {
        return new GroupProgress(queue, 0, offsets.number("brokerOffset", 0), offsets.number("consumerOffset", 0));
    }

    /**
     * Resets a group's offsets: immediately for connected members, otherwise from their next start.
     *
     * @param time the new position; {@link Instant#MAX} for the end
     * @return the new offset of each queue
     */
    public Map<Partition, Long> reset(String group, String topic, Instant time) {
        boolean anyOffline = false;
        for (ServerConnection broker : adminConnection.brokersOf(topic)) {
            anyOffline |= !adminConnection.await(resetOnline(group, topic, time, broker));
        }
        Map<Partition, Long> targets = new TreeMap<>();
        for (Partition queue : adminConnection.await(adminConnection.routes().readable(topic))) {
            targets.put(queue, adminConnection.await(offset(queue, time)));
        }
        if (anyOffline) {
            adminConnection.await(adminConnection.offsets().commit(group, targets));
        }
        return targets;
    }

    /** Returns false if the broker leaves the reset to the members and none is online. */
    private CompletableFuture<Boolean> resetOnline(String group, String topic, Instant time, ServerConnection broker) {
        String what = "reset group " + group + " in topic " + topic;
        return adminConnection
                .call(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, what)
                .field("topic", topic)
                .field("group", group)
                .field("timestamp", time.equals(Instant.MAX) ? END : time.toEpochMilli())
                .field("isForce", true)
                .to(broker, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> true;
                    case ResponseCode.CONSUMER_NOT_ONLINE -> false;
                    default -> throw WireErrors.rejected(what, response);
                });
    }

    private CompletableFuture<Long> offset(Partition queue, Instant time) {
        return time.equals(Instant.MAX)
                ? adminConnection.offsets().range(queue).thenApply(OffsetRange::end)
                : adminConnection.offsets().at(queue, time);
    }
}
