package io.ternmq.node.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the admin changes at one leader of a shard. Changes of the same name run one at a time, so that none is based
 * on an outdated read. A change from another node carries a fencing token, which that node fetched before it sent the
 * change. So a change that was delayed, for example a purge whose caller gave up and repeated it, cannot follow a later
 * one. Thread-safe.
 */
final class ChangeOrder {
    /** The token of a change that starts on this node. */
    static final long NO_TOKEN = 0;

    /** The error code of a change that had no effect because its token is outdated. */
    static final String FENCED = "fenced";

    private static final Set<String> AREAS =
            Set.of("topics", "groups", "offsets", "accounts", "keyValues", "settings", "schedules");
    /** Other areas also have operations that take long, and must not hold a lock. */
    private static final Set<String> OPERATIONS = Set.of(
            "deadLetters.purge",
            "deadLetters.purgeWithin",
            "members.setMode",
            "definitions.load",
            "definitions.own",
            "alerts.putRule",
            "alerts.deleteRule",
            "alerts.putChannel",
            "alerts.deleteChannel");

    private static final int STRIPES = 64;
    private static final long LOCK_S_MAX = 30;

    private final AtomicLong lastIssued;
    private final List<Stripe> stripes;

    /** The names with the same hash. */
    private static final class Stripe {
        final ReentrantLock lock = new ReentrantLock(true);
        long lastToken;

        Stripe(long lastToken) {
            this.lastToken = lastToken;
        }
    }

    /** @param origin positive and random, so that the tokens of other leaders are invalid here */
    ChangeOrder(long origin) {
        this.lastIssued = new AtomicLong(origin);
        this.stripes = Stream.generate(() -> new Stripe(origin)).limit(STRIPES).toList();
    }

    static boolean covers(AdminCall call) {
        String name = call.operation().name();
        return OPERATIONS.contains(name)
                || (call.operation().audited() != null && AREAS.contains(name.substring(0, name.indexOf('.'))));
    }

    long issueToken() {
        return lastIssued.incrementAndGet();
    }

    /** Runs a change, unless a change of the same name with this or a later token has run. */
    @Nullable
    Object run(AdminCall call, long token, Supplier<@Nullable Object> change) {
        Stripe stripe = stripes.get(Math.floorMod(subject(call).hashCode(), STRIPES));
        lock(stripe);
        try {
            long effective = token == NO_TOKEN ? issueToken() : token;
            if (effective <= stripe.lastToken || effective > lastIssued.get()) {
                throw new AdminException(
                        AdminException.Kind.BUSY, FENCED, "a later change has overtaken this one; try again");
            }
            stripe.lastToken = effective;
            return change.get();
        } finally {
            stripe.lock.unlock();
        }
    }

    private static String subject(AdminCall call) {
        Object first = call.arguments().isEmpty() ? null : call.arguments().get(0);
        if (first instanceof TopicAdmin.Settings topic) {
            return topic.name();
        } else if (first instanceof GroupAdmin.Settings group) {
            return group.name();
        }
        return first instanceof String name ? name : "";
    }

    private static void lock(Stripe stripe) {
        try {
            if (!stripe.lock.tryLock(LOCK_S_MAX, TimeUnit.SECONDS)) {
                throw RejectedException.busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RejectedException.busy();
        }
    }
}
