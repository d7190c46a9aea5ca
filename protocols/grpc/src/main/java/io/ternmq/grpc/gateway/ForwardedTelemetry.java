package io.ternmq.grpc.gateway;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.grpc.client.TelemetryMethod;
import io.ternmq.node.gateway.ShardDialer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a client's telemetry stream to every shard. After a leader change, that shard's stream is reopened without
 * the client noticing. Confined to the client's event loop.
 */
final class ForwardedTelemetry extends ServerCall.Listener<TelemetryCommand> {

    private static final long RECONNECT_MS = 500;

    private final ShardDialer dialer;
    private final ServerCall<TelemetryCommand, TelemetryCommand> client;
    private final GrpcConnection connection;
    private final Metadata headers;
    private final Map<Integer, ShardStream> streams = new HashMap<>();

    /**
     * The shards that have not responded to the latest settings. The client waits for a response before it starts work.
     */
    private final BitSet awaited = new BitSet();

    private @Nullable TelemetryCommand settings;
    private @Nullable TelemetryCommand settingsResponse;
    private boolean wantsCommand;
    private boolean hasEnded;

    ForwardedTelemetry(ShardDialer dialer, ServerCall<TelemetryCommand, TelemetryCommand> client, Metadata headers) {
        this.dialer = dialer;
        this.client = client;
        this.connection = Objects.requireNonNull(client.getAttributes().get(GrpcConnection.KEY));
        this.headers = headers;
        client.sendHeaders(new Metadata());
        client.request(1);
        followShards(dialer.shardCount());
    }

    /** Opens a stream to each shard that is added, because clients repeat their settings only after minutes. */
    private void followShards(int knownCount) {
        connection.loop().later(RECONNECT_MS, () -> {
            if (!hasEnded) {
                int count = dialer.shardCount();
                IntStream.range(knownCount, count).forEach(this::open);
                followShards(count);
            }
        });
    }

    @Override
    public void onMessage(TelemetryCommand command) {
        wantsCommand = true;
        if (command.hasSettings()) {
            onSettings(command);
        } else if (command.hasThreadStackTrace()) {
            forward(
                    command,
                    command.getThreadStackTrace().getNonce(),
                    (response, nonce) -> response.getThreadStackTraceBuilder().setNonce(nonce));
        } else if (command.hasVerifyMessageResult()) {
            forward(
                    command,
                    command.getVerifyMessageResult().getNonce(),
                    (response, nonce) ->
                            response.getVerifyMessageResultBuilder().setNonce(nonce));
        }
        onReady();
    }

    private void onSettings(TelemetryCommand command) {
        if (command.getSettings().getSerializedSize() > TelemetryMethod.SETTINGS_BYTES_MAX) {
            end(TelemetryMethod.tooLarge(command.getSettings()));
            return;
        }
        settings = command;
        for (int shard = 0; shard < dialer.shardCount() && !hasEnded; shard++) {
            awaited.set(shard, dialer.isAvailable(shard));
            ShardStream stream = streams.get(shard);
            if (stream == null) {
                open(shard);
            } else {
                stream.call.sendMessage(command);
            }
        }
    }

    private void forward(
            TelemetryCommand response, String nonce, BiConsumer<TelemetryCommand.Builder, String> setNonce) {
        ShardStream stream = streams.get(ShardTokens.shard(nonce, dialer.shardCount()));
        if (stream != null) {
            TelemetryCommand.Builder local = response.toBuilder();
            setNonce.accept(local, ShardTokens.text(nonce, dialer.shardCount()));
            stream.call.sendMessage(local.build());
        }
    }

    private void open(int shard) {
        TelemetryCommand first = settings;
        if (hasEnded || first == null || streams.containsKey(shard)) {
            return;
        }
        try {
            var stream = new ShardStream(
                    shard,
                    ShardChannels.of(connection, dialer).newCall(shard, MessagingServiceGrpc.getTelemetryMethod()));
            streams.put(shard, stream);
            stream.call.start(stream, ForwardedGrpcCall.copy(headers));
            stream.call.request(1);
            stream.call.sendMessage(first);
        } catch (CallRejectedException rejection) {
            end(Status.RESOURCE_EXHAUSTED.withDescription(rejection.reason()));
        }
    }

    /** Applies back-pressure in both directions. */
    @Override
    public void onReady() {
        if (hasEnded || !client.isReady()) {
            return;
        }
        for (ShardStream stream : streams.values()) {
            if (stream.wantsNext) {
                stream.wantsNext = false;
                stream.call.request(1);
            }
        }
        if (wantsCommand && streams.values().stream().allMatch(stream -> stream.call.isReady())) {
            wantsCommand = false;
            client.request(1);
        }
    }

    private void onSettled(int shard) {
        awaited.clear(shard);
        TelemetryCommand response = settingsResponse;
        if (awaited.isEmpty() && response != null) {
            settingsResponse = null;
            client.sendMessage(response);
        }
    }

    private static TelemetryCommand marked(int shard, TelemetryCommand command) {
        TelemetryCommand.Builder marked = command.toBuilder();
        if (command.hasRecoverOrphanedTransactionCommand()) {
            var check = marked.getRecoverOrphanedTransactionCommandBuilder();
            check.setTransactionId(ShardTokens.mark(shard, check.getTransactionId()));
        } else if (command.hasPrintThreadStackTraceCommand()) {
            var print = marked.getPrintThreadStackTraceCommandBuilder();
            print.setNonce(ShardTokens.mark(shard, print.getNonce()));
        } else if (command.hasVerifyMessageCommand()) {
            var verify = marked.getVerifyMessageCommandBuilder();
            verify.setNonce(ShardTokens.mark(shard, verify.getNonce()));
        }
        return marked.build();
    }

    @Override
    public void onHalfClose() {
        end(Status.OK);
    }

    @Override
    public void onCancel() {
        closeStreams();
    }

    private void end(Status status) {
        if (!hasEnded) {
            closeStreams();
            client.close(status, new Metadata());
        }
    }

    private void closeStreams() {
        hasEnded = true;
        streams.values().forEach(stream -> stream.call.cancel("the client's stream has ended", null));
        streams.clear();
    }

    private final class ShardStream extends ClientCall.Listener<TelemetryCommand> {

        private final int shard;
        private final ClientCall<TelemetryCommand, TelemetryCommand> call;
        private boolean wantsNext;

        ShardStream(int shard, ClientCall<TelemetryCommand, TelemetryCommand> call) {
            this.shard = shard;
            this.call = call;
        }

        @Override
        public void onMessage(TelemetryCommand command) {
            if (hasEnded) {
                return;
            }
            if (command.hasSettings()) {
                settingsResponse = command;
                onSettled(shard);
            } else {
                client.sendMessage(marked(shard, command));
            }
            wantsNext = true;
            onReady();
        }

        @Override
        public void onReady() {
            ForwardedTelemetry.this.onReady();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (hasEnded) {
                return;
            }
            if (status.getCode() != Status.Code.UNAVAILABLE && status.getCode() != Status.Code.CANCELLED) {
                end(status);
                return;
            }
            streams.remove(shard);
            onSettled(shard);
            onReady();
            connection.loop().later(RECONNECT_MS, () -> open(shard));
        }
    }
}
