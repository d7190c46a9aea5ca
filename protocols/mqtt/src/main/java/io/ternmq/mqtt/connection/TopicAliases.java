package io.ternmq.mqtt.connection;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The topic aliases of one connection, in both directions. Event loop only. */
final class TopicAliases {
    private static final int ALIAS_HEAP_BYTES = 100;

    /** The most that an alias adds to a packet: the property itself, and one byte in each of two length fields. */
    private static final int GROWTH_BYTES_MAX = PublishEncoder.ALIAS_BYTES + 2;

    private final MemoryAccount memory;
    private final Owner owner;
    private final Charge charge;
    private final Map<Integer, String> inbound = new HashMap<>();
    private final Map<String, Integer> outbound = new HashMap<>();

    TopicAliases(MemoryAccount memory, Owner owner) {
        this.owner = owner;
        this.memory = memory;
        this.charge = memory.newCharge(MemoryUse.SUBSCRIPTIONS);
    }

    /**
     * Returns the topic of a client's PUBLISH with an alias, and records the alias if the packet has a topic.
     *
     * @throws PacketRejection after which the connection must be closed
     */
    String resolve(int alias, String topic, int aliasesMax) {
        if (alias < 1 || alias > aliasesMax) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_ALIAS_INVALID,
                    "topic alias: " + alias + " (expected: " + (aliasesMax == 0 ? "none" : "1.." + aliasesMax)
                            + "; see mqtt.topic-aliases-max)");
        }
        String known = inbound.get(alias);
        if (topic.isEmpty()) {
            if (known == null) {
                throw PacketRejection.protocolError("topic alias: " + alias + " (expected: a topic the first time)");
            }
            return known;
        }
        if (!charge.tryAdd(owner, heapBytes(topic) - heapBytes(known))) {
            throw new PacketRejection(
                    ReasonCode.QUOTA_EXCEEDED, memory.reportRejection(MemoryUse.SUBSCRIPTIONS, owner.name()));
        }
        inbound.put(alias, topic);
        return topic;
    }

    /**
     * Sets the topic alias of an outgoing packet. Aliases go to the first topics sent and are never reassigned, because
     * reassigning would enlarge every packet for a client that cycles through many topics.
     *
     * @param packetBytesMax the client's Maximum Packet Size; a packet that might exceed it gets no new alias
     */
    void assign(PublishEncoder packet, int aliasesMax, long packetBytesMax) {
        String topic = packet.topic();
        Integer known = outbound.get(topic);
        if (known != null) {
            packet.useAlias(known, true);
        } else if (outbound.size() < aliasesMax
                && topic.length() > GROWTH_BYTES_MAX
                && packet.packetBytes() + GROWTH_BYTES_MAX <= packetBytesMax
                && memory.hasCapacity(MemoryUse.SUBSCRIPTIONS, heapBytes(topic))) {
            charge.add(heapBytes(topic));
            outbound.put(topic, outbound.size() + 1);
            packet.useAlias(outbound.size(), false);
        }
    }

    private static long heapBytes(@Nullable String topic) {
        return topic == null ? 0 : ALIAS_HEAP_BYTES + (long) Character.BYTES * topic.length();
    }

    void release() {
        charge.resize(0);
    }
}
