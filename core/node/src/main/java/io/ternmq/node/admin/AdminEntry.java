package io.ternmq.node.admin;

import io.ternmq.admin.ServerAdmin;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The entry point for clients' admin requests, which it authorizes and audits. Thread-safe. */
public interface AdminEntry {

    /** Returns an admin interface that acts with the caller's permissions. Its methods may block. */
    ServerAdmin as(AdminCaller caller);

    /**
     * Runs a request on an admin thread.
     *
     * @return completes on that thread; fails with an {@link io.ternmq.admin.AdminException} if the request is rejected
     */
    <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request);

    /** Like {@link #submit(AdminCaller, Function)}, on the lane's threads if the queue has a disk that can hang. */
    default <T> CompletableFuture<T> submit(AdminLane lane, AdminCaller caller, Function<ServerAdmin, T> request) {
        return submit(caller, request);
    }

    /** The parts of one request, whose changes of topics and groups wait for all shards only once, at the end. */
    interface Series {
        /** Like {@link AdminEntry#submit(AdminCaller, Function)}. */
        <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request);

        /** Completes once every shard has the changes. Fails like {@link #submit} if one lacks a deletion. */
        default CompletableFuture<Boolean> finish() {
            return CompletableFuture.completedFuture(true);
        }
    }

    default Series newSeries() {
        return this::submit;
    }

    /** Returns whether any shard accepts requests. Does not block. */
    boolean isReady();
}
