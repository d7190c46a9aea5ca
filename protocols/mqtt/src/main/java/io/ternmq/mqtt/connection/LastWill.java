package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.message.HostAddress;
import java.util.ArrayList;
import java.util.List;

/** A client's pending will; see {@link Wills}. */
final class LastWill {
    /** The due time while the client is connected. */
    static final long NOT_DUE = Long.MAX_VALUE;

    final String clientId;
    final String identity;
    final HostAddress address;
    final PublishContent content;
    final Charge charge;
    private final long requestedDelayS;

    /** The callbacks of new connections that wait until this will is published or discarded. */
    final List<Runnable> waiting = new ArrayList<>(0);

    long sessionExpiryS = Long.MAX_VALUE;
    long dueMs = NOT_DUE;

    /**
     * The end of the grace period after a restart. If the client reconnects before then, its will message is discarded,
     * because the server caused the disconnect.
     */
    long graceEndMs;

    /** The bytes that count towards {@code mqtt.wills-size-max}; 0 unless the will is stored. */
    long storedBytes;

    int attempts;
    boolean isStored;
    boolean isPublishing;

    LastWill(String clientId, String identity, HostAddress address, Will will, Charge charge) {
        this.clientId = clientId;
        this.identity = identity;
        this.address = address;
        this.content = will.content();
        this.requestedDelayS = will.delayS();
        this.charge = charge;
    }

    /** @throws IllegalArgumentException if the content is malformed */
    static LastWill of(String clientId, StoredWill stored, HostAddress address, Charge charge) {
        Will will = new Will(PublishContent.parse(stored.content()), stored.delayS());
        LastWill restored = new LastWill(clientId, stored.identity(), address, will, charge);
        restored.dueMs = stored.dueMs();
        restored.isStored = true;
        return restored;
    }

    /**
     * Returns the seconds from the disconnect until the will is due: the requested delay, capped by the session expiry.
     */
    long delayS() {
        return Math.min(requestedDelayS, sessionExpiryS);
    }

    StoredWill stored() {
        return new StoredWill(dueMs, delayS(), identity, content.text());
    }

    long heapBytes() {
        return content.heapBytes() + (long) Character.BYTES * clientId.length();
    }
}
