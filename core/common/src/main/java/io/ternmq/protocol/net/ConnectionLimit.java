package io.ternmq.protocol.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.SharedLimit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and the memory of a port's connections. A connection belongs to the address of its client, so an
 * application that leaks connections keeps out only the clients of its own address. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The listeners cannot fail.
public final class ConnectionLimit {
    private static final AttributeKey<Place> PLACE = AttributeKey.valueOf(ConnectionLimit.class, "place");

    private final MemoryAccount memory;
    private final SharedLimit count;
    private final int connectionBytes;

    /** @param connectionBytes the heap estimate of an idle connection without TLS */
    public ConnectionLimit(MemoryAccount memory, LongSupplier countMax, int connectionBytes) {
        this.memory = memory;
        this.count = new SharedLimit(memory.limits().get(LimitKind.CONNECTIONS), countMax);
        this.connectionBytes = connectionBytes;
    }

    /** Reports the number of connections under a name such as "port 10911". */
    public void measure(String place) {
        count.measure(place);
    }

    public long count() {
        return count.used();
    }

    /** Counts the connection until it closes. Returns false if the caller must close it. */
    public boolean admit(Channel connection) {
        var place = new Place();
        if (!place.takeFor(connection)) {
            return false;
        }
        connection.attr(PLACE).set(place);
        connection.closeFuture().addListener(closed -> place.release());
        return true;
    }

    /** Charges further memory, such as that of TLS, until the connection closes. Returns false if it is rejected. */
    public boolean charge(Channel connection, int bytes) {
        Owner owner = ProxyProtocol.owner(connection);
        if (memory.chargeConnection(owner, bytes) != null) {
            return false;
        }
        connection.closeFuture().addListener(closed -> memory.releaseConnection(owner, bytes));
        return true;
    }

    /** Stops counting a connection that stays open for a moment, but is no longer served. */
    public static void release(Channel connection) {
        Place place = connection.attr(PLACE).get();
        if (place != null) {
            place.release();
        }
    }

    /** Admits a connection again, for the client that its proxy has reported. Returns false if it must be closed. */
    static boolean readmit(Channel connection) {
        Place place = connection.attr(PLACE).get();
        return place == null || !place.release() || place.takeFor(connection);
    }

    /** One connection's part of the limits. */
    private final class Place {
        private @Nullable Owner owner;

        synchronized boolean takeFor(Channel connection) {
            Owner client = ProxyProtocol.owner(connection).party();
            if (!count.tryAdd(client, 1)) {
                return false;
            }
            if (memory.chargeConnection(client, connectionBytes) != null) {
                count.remove(client, 1);
                return false;
            }
            owner = client;
            return true;
        }

        /** Returns whether the place was taken. */
        synchronized boolean release() {
            Owner client = owner;
            owner = null;
            if (client != null) {
                count.remove(client, 1);
                memory.releaseConnection(client, connectionBytes);
            }
            return client != null;
        }
    }
}
