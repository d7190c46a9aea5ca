package io.ternmq.grpc.client;

import io.ternmq.admin.problem.Limit;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The sessions of clients with a telemetry stream, by client id. Thread-safe. */
public final class ClientSessions {
    private final ConcurrentHashMap<String, ClientSession> byId = new ConcurrentHashMap<>();
    private final AtomicLong roleChars = new AtomicLong();
    private final int countMax;
    private final Limit limit;
    private final long roleCharsMax;

    /** @param roleCharsMax the maximum total length of the topic names, group names and filters of all sessions */
    public ClientSessions(int countMax, long roleCharsMax, Limit limit) {
        this.countMax = countMax;
        this.roleCharsMax = roleCharsMax;
        this.limit = limit;
        limit.measure("clients", () -> new Limit.Use(byId.size(), countMax));
        limit.measure("characters", () -> new Limit.Use(roleChars.get(), roleCharsMax));
    }

    /** Returns the client's session, or null if it has no open stream. */
    public @Nullable ClientSession get(String clientId) {
        return byId.get(clientId);
    }

    /** Returns the replaced session, or null. */
    @Nullable
    ClientSession put(ClientSession session) {
        return byId.put(session.member().clientId(), session);
    }

    /** Returns whether the client's session fits the limits if its names and filters grow by {@code moreChars}. */
    boolean hasCapacity(String clientId, long moreChars) {
        boolean hasSlot = byId.size() < countMax || byId.containsKey(clientId);
        if (hasSlot && roleChars.get() + moreChars <= roleCharsMax) {
            return true;
        }
        limit.hit(clientId);
        return false;
    }

    /** Adds to the total length of the names and filters of all sessions. The argument may be negative. */
    void addRoleChars(long moreChars) {
        roleChars.addAndGet(moreChars);
    }

    void remove(ClientSession session) {
        byId.remove(session.member().clientId(), session);
    }
}
