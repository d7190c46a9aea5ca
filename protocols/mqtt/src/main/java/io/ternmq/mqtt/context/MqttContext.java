package io.ternmq.mqtt.context;

import io.netty.channel.EventLoop;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.core.Readers;
import io.ternmq.broker.core.RemoteReaders;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;

/**
 * The broker services that MQTT uses. All MQTT code runs on one event loop and needs no locks.
 *
 * @param broker the broker, shared by all protocol adapters
 * @param sending the produce service
 * @param receiving the fetch service
 * @param remote the threads that block on reads from other nodes
 * @param loop the MQTT event loop
 * @param shard that loop's link to the shard
 * @param internalClient the client for the server's own requests
 */
public record MqttContext(
        Broker broker,
        ProduceService sending,
        ConsumeService receiving,
        Readers remote,
        EventLoop loop,
        ClientLoop shard,
        Client internalClient) {
    public static MqttContext of(Broker broker, ProduceOptions terms, EventLoop loop) {
        ClientLoop shard = broker.clientLoop(loop, () -> {});
        MemoryLimit.Share unlimited = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();
        return new MqttContext(
                broker,
                new ProduceService(broker, terms),
                new ConsumeService(broker, new ConsumerRules(broker, new CreationRules(false, true))),
                new RemoteReaders(),
                loop,
                shard,
                new MqttInternalClient(loop, shard, terms.storeHost(), unlimited));
    }

    public MessageLocator locator() {
        return new MessageLocator(this);
    }

    /** Returns the reader threads for the given shard. */
    public Readers readers(PeerShardReader copy) {
        return copy.isRemote() ? remote : broker.readers();
    }

    /** Returns the shard's time in epoch milliseconds, which all timeouts use. */
    public long nowMs() {
        return broker.timeMs();
    }
}
