package io.ternmq.grpc.gateway;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.node.gateway.ShardDialer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Forwards a client's single-request call to one or several shards. The forwarded calls inherit the deadline and
 * cancellation of the client's call. Confined to the client's event loop.
 */
final class ForwardedGrpcCall<Q, R extends Message> {

    private final ShardDialer dialer;
    private final MethodDescriptor<Q, R> method;
    private final GrpcCall<R> call;
    private final Metadata headers;

    ForwardedGrpcCall(ShardDialer dialer, MethodDescriptor<Q, R> method, GrpcCall<R> call, Metadata headers) {
        this.dialer = dialer;
        this.method = method;
        this.call = call;
        this.headers = headers;
    }

    GrpcConnection connection() {
        return call.connection();
    }

    void to(int shard, Q request) {
        to(shard, request, UnaryOperator.identity());
    }

    void to(int shard, Q request, UnaryOperator<R> converter) {
        start(shard, request, responses -> {
            call.chargeResponse(
                    responses.stream().mapToLong(Message::getSerializedSize).sum());
            responses.stream().map(converter).forEach(call::write);
            call.end();
        });
    }

    /**
     * Forwards a call that delivers messages. Its responses wait in the shard while this client has no memory.
     *
     * @param isRenewed whether a response has a message whose lease the shard renews while this client is connected
     */
    void deliver(int shard, Q request, UnaryOperator<R> converter, Predicate<R> isRenewed) {
        start(shard, request, responses -> {
            // If the client never reads a response with auto-renewed leases, close its connection. The shard keeps
            // renewing those leases for as long as the connection is open.
            Runnable onLost = responses.stream().anyMatch(isRenewed) ? call.connection()::close : () -> {};
            long bytes =
                    responses.stream().mapToLong(Message::getSerializedSize).sum();
            if (!call.isOpen()) {
                onLost.run();
                return;
            }
            call.chargeResponse(bytes);
            call.whenCancelled(onLost);
            responses.stream().map(converter).forEach(call::write);
            call.end();
        });
    }

    /** Forwards the call to every shard. Responds once all have responded, or fails at the first failure. */
    void toEach(Map<Integer, Q> requests, Function<List<R>, R> merger) {
        toEach(requests, (shard, response) -> response, merger);
    }

    void toEach(Map<Integer, Q> requests, BiFunction<Integer, R, R> converter, Function<List<R>, R> merger) {
        List<R> all = new ArrayList<>();
        requests.forEach((shard, request) -> start(shard, request, responses -> {
            responses.forEach(response -> all.add(converter.apply(shard, response)));
            if (all.size() == requests.size()) {
                call.respond(merger.apply(all));
            }
        }));
    }

    private void start(int shard, Q request, Consumer<List<R>> onSuccess) {
        ClientCall<Q, R> toShard = ShardChannels.of(call.connection(), dialer).newCall(shard, method);
        List<R> responses = new ArrayList<>();
        toShard.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        responses.add(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            onSuccess.accept(responses);
                        } else {
                            call.end(status);
                        }
                    }
                },
                copy(headers));
        toShard.request(Integer.MAX_VALUE);
        toShard.sendMessage(request);
        toShard.halfClose();
    }

    /** Copies the headers, because each call takes ownership of the headers that it is given. */
    static Metadata copy(Metadata headers) {
        var copy = new Metadata();
        copy.merge(headers);
        return copy;
    }
}
