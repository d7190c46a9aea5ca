package io.ternmq.remoting.admin;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.node.admin.ShardPortAdmin;
import io.ternmq.node.admin.local.RecordSearch;
import io.ternmq.node.admin.local.ShardDiagnostics;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.connection.Exchange;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a request on an admin thread, and continues on the exchange's event loop. A rejection becomes the response. */
public final class AdminExchanges {
    private final ShardPortAdmin admin;

    public AdminExchanges(ShardPortAdmin admin) {
        this.admin = admin;
    }

    ShardPortAdmin port() {
        return admin;
    }

    <T> void onServer(Exchange exchange, Function<ServerAdmin, T> request, Consumer<T> next) {
        then(
                exchange,
                admin.submit(
                        exchange.connection().principal(), exchange.connection().address(), request),
                next);
    }

    /** Runs a request on this shard only, because RocketMQ's tools send a separate request to each broker. */
    <T> void onShard(Exchange exchange, Function<AdminAreas, T> request, Consumer<T> next) {
        onServer(exchange, server -> request.apply(server.shard(admin.brokerName())), next);
    }

    <T> void diagnose(Exchange exchange, Function<ShardDiagnostics, T> request, Consumer<T> next) {
        then(exchange, admin.diagnose(exchange.connection().principal(), request), next);
    }

    void query(Exchange exchange, Function<AdminAreas, JsonBody> request) {
        onShard(exchange, areas -> request.apply(areas).toBytes(), exchange::succeed);
    }

    void queryServer(Exchange exchange, Function<ServerAdmin, JsonBody> request) {
        onServer(exchange, server -> request.apply(server).toBytes(), exchange::succeed);
    }

    <T> void search(Exchange exchange, Function<RecordSearch, T> request, Consumer<T> next) {
        then(exchange, admin.search(exchange.connection().principal(), request), next);
    }

    void queryDiagnostics(Exchange exchange, Function<ShardDiagnostics, JsonBody> request) {
        diagnose(exchange, diagnostics -> request.apply(diagnostics).toBytes(), exchange::succeed);
    }

    /** Changes this shard, and responds once the change is durable. */
    void update(Exchange exchange, Consumer<AdminAreas> request) {
        updateServer(exchange, server -> request.accept(server.shard(admin.brokerName())));
    }

    /** Returns where to change the topic. Each shard defines its own retry, dead-letter and system topics. */
    AdminAreas ownerOfTopic(ServerAdmin server, String topic) {
        return Names.isShardedTopic(topic) ? admin.definitions(server) : server.shard(admin.brokerName());
    }

    void updateServer(Exchange exchange, Consumer<ServerAdmin> request) {
        onServer(
                exchange,
                server -> {
                    request.accept(server);
                    return true;
                },
                done -> exchange.succeed());
    }

    /** Returns the result of the call, or null if the topic, group or other entity that it asks for does not exist. */
    static <T> @Nullable T find(Supplier<T> call) {
        try {
            return call.get();
        } catch (AdminException rejected) {
            if (rejected.kind() == AdminException.Kind.NOT_FOUND) {
                return null;
            }
            throw rejected;
        }
    }

    static <T> void then(Exchange exchange, CompletableFuture<T> future, Consumer<T> next) {
        var _ = future.whenComplete((result, failure) -> {
            Runnable step = failure == null
                    ? () -> next.accept(result)
                    : () -> exchange.reject(rejection((AdminException) failure));
            exchange.resume(step);
        });
    }

    private static RejectedException rejection(AdminException rejected) {
        String name = rejected.code().toUpperCase(Locale.ROOT).replace('-', '_');
        boolean mayHaveApplied = rejected.kind() == AdminException.Kind.UNAVAILABLE
                || rejected.code().equals(AdminException.PARTLY_DONE);
        ErrorCode otherwise = rejected.code().equals(AdminException.INTERNAL_ERROR)
                ? ErrorCode.FAILED
                : mayHaveApplied
                        ? ErrorCode.OUTCOME_UNKNOWN
                        : rejected.kind() == AdminException.Kind.INVALID ? ErrorCode.ILLEGAL : ErrorCode.BUSY;
        ErrorCode code = Stream.of(ErrorCode.values())
                .filter(known -> known.name().equals(name))
                .findFirst()
                .orElse(otherwise);
        return new RejectedException(code, rejected.detail());
    }
}
