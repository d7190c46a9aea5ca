package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.message.HostAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's pending will; see {@link Wills}. It is stored as four lines: the due time, the delay in seconds, the
 * user's identity, and {@link PublishContent#text}.
 */
final class LastWill {
    /** The due time while the client is connected. */
    static final long NOT_DUE = Long.MAX_VALUE;

    private static final int PARTS = 4;

    final String clientId;
    final String identity;
    final HostAddress address;
    final PublishContent content;
    final Charge charge;
    private final long requestedDelayS;

    /** The callbacks of new connections that wait until this will is published or discarded. */
    final List<Runnable> waiting = new ArrayList<>(0);

    /** The user that registered the will. Null after a restart, when the user is looked up by identity instead. */
    @Nullable
    Principal login;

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

    /** @throws IllegalArgumentException if the text is not from {@link #text} */
    static LastWill parse(String clientId, String text, HostAddress address, Charge charge) {
        String[] parts = text.split("\n", PARTS);
        if (parts.length < PARTS) {
            throw new IllegalArgumentException("lines: " + parts.length + " (expected: " + PARTS + ")");
        }
        Will will = new Will(PublishContent.parse(parts[3]), Long.parseLong(parts[1]));
        LastWill restored = new LastWill(clientId, parts[2], address, will, charge);
        restored.dueMs = Long.parseLong(parts[0]);
        restored.isStored = true;
        return restored;
    }

    /**
     * Returns the seconds from the disconnect until the will is due: the requested delay, capped by the session expiry.
     */
    long delayS() {
        return Math.min(requestedDelayS, sessionExpiryS);
    }

    String text() {
        return dueMs + "\n" + delayS() + "\n" + identity + "\n" + content.text();
    }

    long heapBytes() {
        return content.heapBytes() + (long) Character.BYTES * clientId.length();
    }
}
