package io.ternmq.mqtt.connection;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.request.Answer;
import io.ternmq.mqtt.session.PendingWill;
import io.ternmq.mqtt.session.Session;
import io.ternmq.mqtt.topic.TopicName;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection's Will Message, charged to the memory budget from CONNECT until it is published or discarded. Event
 * loop only.
 */
final class LastWill implements PendingWill, Answer<Boolean> {
    private final Connections connections;
    private final Principal login;
    private final Charge charge;
    private @Nullable Will will;
    private @Nullable Session session;
    private @Nullable Future<?> timer;

    /**
     * Creates the will.
     *
     * @param charge the will's memory, which this object releases
     */
    LastWill(Connections connections, Principal login, Will will, Charge charge) {
        this.connections = connections;
        this.login = login;
        this.will = will;
        this.charge = charge;
    }

    /** Called when the connection is lost. Publishes the will now or after the Will Delay Interval. */
    void trigger(Session ended) {
        session = ended;
        long delayS = will == null ? 0 : Math.min(will.delayS(), ended.expiryS());
        if (delayS == 0) {
            publish();
        } else {
            timer = connections.access().loop().schedule(this::publish, delayS, TimeUnit.SECONDS);
            ended.delay(this);
        }
    }

    /** Checks the user's current permissions, not those at connect or disconnect time. */
    @Override
    public void publish() {
        Will due = will;
        if (due == null || session == null) {
            return;
        }
        if (connections
                .logins()
                .now(login)
                .maySend(TopicName.of(due.content().topic()).topic())) {
            forget();
            connections.publishing().publish(connections.access().own(), session, due.content(), 0, this);
        } else {
            discard();
        }
    }

    @Override
    public void discard() {
        if (will != null) {
            forget();
            charge.resize(0);
        }
    }

    private void forget() {
        will = null;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public void done(Boolean stored) {
        charge.resize(0);
    }

    @Override
    public void refused(RefusedException why) {
        failed("Dropped", why.detail());
    }

    @Override
    public void unknown(String detail) {
        failed("May have lost", detail);
    }

    private void failed(String what, String detail) {
        charge.resize(0);
        connections
                .complaints()
                .warn(
                        "will",
                        what + " the will of the MQTT client '"
                                + Objects.requireNonNull(session).clientId() + "': " + detail);
    }
}
