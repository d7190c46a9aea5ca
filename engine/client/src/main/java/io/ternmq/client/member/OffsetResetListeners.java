package io.ternmq.client.member;

import io.ternmq.Partition;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Receives offset resets from brokers and forwards them to the local members that read partitions. Thread-safe. */
public final class OffsetResetListeners {

    private final Map<String, List<Consumer<Map<Partition, Long>>>> listeners = new ConcurrentHashMap<>();

    public OffsetResetListeners(Connections connections) {
        connections.on(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, this::onResetRequest);
    }

    /**
     * Registers a listener and returns an action that removes it.
     *
     * @param listener receives the new offsets on an event loop; must not block
     */
    public Runnable listen(String group, Consumer<Map<Partition, Long>> listener) {
        listeners.computeIfAbsent(group, name -> new CopyOnWriteArrayList<>()).add(listener);
        return () -> listeners.computeIfPresent(group, (name, known) -> {
            known.remove(listener);
            return known.isEmpty() ? null : known;
        });
    }

    private PushResponse onResetRequest(ServerConnection from, RemotingFrame request) {
        Map<Partition, Long> offsets = offsets(request);
        listeners.getOrDefault(request.getRequired("group"), List.of()).forEach(listener -> listener.accept(offsets));
        return PushResponse.OK;
    }

    /** Decodes a broker's reset request into the next offset of each partition. */
    public static Map<Partition, Long> offsets(RemotingFrame request) {
        JsonObject table = JsonObject.readWithObjectKeys(request.body()).object("offsetTable");
        Map<Partition, Long> offsets = new HashMap<>();
        for (String key : table.names()) {
            JsonObject queue = JsonObject.read(key);
            Partition partition = new Partition(
                    queue.text("topic", ""), queue.text("brokerName", ""), (int) queue.number("queueId", 0));
            offsets.put(partition, table.number(key, 0));
        }
        return offsets;
    }
}
