package io.ternmq.mqtt.connection;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.PendingWill;
import io.ternmq.mqtt.session.PublishService;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection's Will Message, charged to the memory budget from CONNECT until it is published or discarded. Event
 * loop only.
 */
final class LastWill implements PendingWill, Callback<Boolean> {
    private final MqttConnections mqttConnections;
    private final ScheduledExecutorService loop;
    private final Principal login;
    private final HostAddress address;
    private final Charge charge;
    private @Nullable Will will;
    private @Nullable MqttSession mqttSession;
    private @Nullable Future<?> timer;

    /**
     * Creates the will.
     *
     * @param charge the will's memory, which this object releases
     */
    LastWill(
            MqttConnections mqttConnections,
            ScheduledExecutorService loop,
            Principal login,
            HostAddress address,
            Will will,
            Charge charge) {
        this.loop = loop;
        this.address = address;
        this.mqttConnections = mqttConnections;
        this.login = login;
        this.will = will;
        this.charge = charge;
    }

    /** Called when the connection is lost. Publishes the will now or after the Will Delay Interval. */
    void trigger(MqttSession ended) {
        mqttSession = ended;
        long delayS = will == null ? 0 : Math.min(will.delayS(), ended.expiryS());
        if (delayS == 0) {
            publish();
        } else {
            timer = loop.schedule(this::publish, delayS, TimeUnit.SECONDS);
            ended.delayWill(this);
        }
    }

    /**
     * Publishes the will if the user may send to its topic. The check uses the user's current permissions, not those
     * at connect or disconnect time.
     */
    @Override
    public void publish() {
        Will due = will;
        if (due == null || mqttSession == null) {
            return;
        }
        Principal user = mqttConnections.pubSub().access().refresh(login);
        if (user.mayPublish(
                TopicName.of(due.content().topic()).topic(), due.content().topic(), mqttSession.clientId())) {
            clear();
            mqttConnections
                    .publishing()
                    .publish(new PublishService.Sender(mqttSession, user, address, true), due.content(), 0, this);
        } else {
            discard();
        }
    }

    @Override
    public void discard() {
        if (will != null) {
            clear();
            charge.resize(0);
        }
    }

    private void clear() {
        will = null;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public void onSuccess(Boolean stored) {
        charge.resize(0);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        failed("Dropped", rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        failed("May have lost", detail);
    }

    private void failed(String verb, String detail) {
        charge.resize(0);
        mqttConnections
                .warnings()
                .warn(
                        "will",
                        verb + " the will of the MQTT client '"
                                + Objects.requireNonNull(mqttSession).clientId() + "': " + detail);
    }
}
