package io.ternmq.server.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.protocol.access.Principal;
import io.ternmq.server.schema.RegistryClient.RegistryException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Keeps recently used schemas. Its own threads fetch the others, so that no caller waits. Thread-safe. */
final class SchemaCache implements AutoCloseable {
    /** A schema never changes, but its subjects, which decide who may see it, do. */
    static final long REFRESH_MS = 5 * 60_000;

    /** How soon the registry is asked again after a failure, or about a schema that was unknown or hidden. */
    static final long RETRY_MS = 5_000;

    static final long PROBE_MS = 30_000;
    static final int USER_LOOKUPS_MAX = 16;

    private static final int LOOKUPS_MAX = LimitKind.SCHEMA_LOOKUPS.max();
    private static final int BYTES_MAX = LimitKind.SCHEMA_CACHE.max();
    private static final int ENTRY_BYTES = 256;
    private static final int THREADS = 4;
    private static final long IDLE_S = 10;

    private final RegistryClient registry;
    private final EpochClock clock;
    private final Limits limits;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("tern-schemas"),
            new ThreadPoolExecutor.DiscardPolicy()); // only after close

    /** Least recently used first. */
    private final Map<Integer, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /** The ids being fetched, each with the user who asked first. */
    private final Map<Integer, String> lookups = new HashMap<>();

    private long sizeBytes;
    private @Nullable String outage;
    private boolean isProbing;
    private long probedMs;

    /** Has a schema, or a failure of the registry, or neither while the schema is being fetched. */
    record Result(
            @Nullable RegisteredSchema schema, @Nullable String failure) {}

    private record Entry(Result result, long fetchedMs) {
        int sizeBytes() {
            return ENTRY_BYTES + (result.schema == null ? 0 : result.schema.sizeBytes());
        }
    }

    SchemaCache(RegistryClient registry, EpochClock clock, Limits limits) {
        this.registry = registry;
        this.clock = clock;
        this.limits = limits;
        this.probedMs = clock.time() - PROBE_MS;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns what is known now. If that is nothing, or is outdated, the schema is fetched for a later call. */
    synchronized Result get(int id, Principal user) {
        Entry entry = entries.get(id);
        RegisteredSchema schema = entry == null ? null : entry.result.schema;
        if (entry != null) {
            boolean isUsable = schema != null && schema.format() != null && schema.isVisibleTo(user);
            if (ageMs(entry.fetchedMs) < (isUsable ? REFRESH_MS : RETRY_MS)) {
                return entry.result;
            }
        }
        startLookup(id, user.name());
        return new Result(schema, schema == null ? outage : null);
    }

    private long ageMs(long sinceMs) {
        return Math.abs(clock.time() - sinceMs); // the clock may have been set back
    }

    private void startLookup(int id, String user) {
        if (lookups.containsKey(id)) {
            return;
        }
        if (lookups.size() >= LOOKUPS_MAX || Collections.frequency(lookups.values(), user) >= USER_LOOKUPS_MAX) {
            limits.hit(LimitKind.SCHEMA_LOOKUPS, user);
            return;
        }
        lookups.put(id, user);
        threads.execute(() -> lookUp(id));
    }

    private void lookUp(int id) {
        Result result = new Result(null, "an internal error; see the server's log");
        try {
            result = new Result(SchemaLoader.load(registry, id), null);
            setOutage(null);
        } catch (RegistryException failure) {
            result = new Result(null, failure.reason());
            if (failure.isOutage()) {
                setOutage(failure.reason());
            }
        } finally {
            store(id, result);
        }
    }

    private synchronized void store(int id, Result result) {
        String user = lookups.remove(id);
        Entry old = entries.get(id);
        boolean keepsOld = old != null && old.result.schema != null && result.schema == null;
        var entry = new Entry(old != null && keepsOld ? old.result : result, clock.time());
        entries.put(id, entry);
        sizeBytes += entry.sizeBytes() - (old == null ? 0 : old.sizeBytes());
        Iterator<Entry> eldest = entries.values().iterator();
        while (sizeBytes > BYTES_MAX) {
            sizeBytes -= eldest.next().sizeBytes();
            eldest.remove();
            limits.hit(LimitKind.SCHEMA_CACHE, String.valueOf(user));
        }
    }

    private synchronized void setOutage(@Nullable String reason) {
        outage = reason;
    }

    /** Returns why the registry cannot be used; null if it can. Probes it now and then, also if nobody decodes. */
    synchronized @Nullable String outage() {
        if (!isProbing && ageMs(probedMs) >= (outage == null ? PROBE_MS : RETRY_MS)) {
            isProbing = true;
            threads.execute(this::probe);
        }
        return outage;
    }

    private void probe() {
        try {
            boolean isRegistry =
                    registry.get("/schemas/types").filter(JsonNode::isArray).isPresent();
            setOutage(isRegistry ? null : "the address has no schema registry");
        } catch (RegistryException failure) {
            setOutage(failure.reason());
        } finally {
            synchronized (this) {
                isProbing = false;
                probedMs = clock.time();
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
