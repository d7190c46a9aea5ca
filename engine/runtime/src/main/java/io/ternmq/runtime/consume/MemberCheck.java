package io.ternmq.runtime.consume;

import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a group's members again before a consumer commits past messages that it has filtered out, because a member
 * that has just joined may want them. Concurrent callers share a request. Thread-safe.
 */
final class MemberCheck {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Engine engine;
    private final GroupMember member;
    private @Nullable CompletableFuture<Boolean> next;
    private long lastNanos;

    MemberCheck(Engine engine, GroupMember member) {
        this.engine = engine;
        this.member = member;
        this.lastNanos = engine.nanoTime() - INTERVAL.toNanos();
    }

    /** Completes once the member knows all that joined before this call; with false if the request has failed. */
    synchronized CompletableFuture<Boolean> refreshed() {
        if (next == null) {
            var result = new CompletableFuture<Boolean>();
            long waitNanos = Math.max(0, lastNanos + INTERVAL.toNanos() - engine.nanoTime());
            engine.schedule(Duration.ofNanos(waitNanos), () -> refresh(result));
            next = result;
        }
        return next;
    }

    private void refresh(CompletableFuture<Boolean> result) {
        synchronized (this) {
            next = null;
            lastNanos = engine.nanoTime();
        }
        var _ = Futures.of(member::refreshMembers).whenComplete((nothing, failure) -> result.complete(failure == null));
    }
}
