package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Sends a producer's EndTxn request on a connection of its own. For the server, that is the first attempt of a producer
 * that timed out and retried on a new connection. Kafka's client has no API for it. Thread-safe.
 */
public final class EndTxnSender {
    /** The producer's version, with which each transaction has its own epoch (KIP-890). */
    private static final int VERSION = 5;

    private static final int TIMEOUT_MS = 2_000;

    private final Admin admin;
    private final Optional<Login> login;

    /** What names a transaction in a request. */
    public record Identity(String transactionalId, long producerId, int epoch) {}

    /** An open transaction, and the node that coordinates it. */
    public record Open(Identity identity, int coordinator) {}

    public EndTxnSender(KafkaClient kafka, Optional<Login> login) {
        this.login = login;
        admin = Admin.create(
                kafka.settings(Map.of("request.timeout.ms", TIMEOUT_MS, "default.api.timeout.ms", TIMEOUT_MS)));
    }

    /** Returns nothing if the id has no open transaction, or the coordinator does not answer. */
    public Optional<Open> describe(String id) throws InterruptedException {
        try {
            TransactionDescription found =
                    admin.describeTransactions(List.of(id)).description(id).get();
            var identity = new Identity(id, found.producerId(), found.producerEpoch());
            return found.state() == TransactionState.ONGOING
                    ? Optional.of(new Open(identity, found.coordinatorId()))
                    : Optional.empty();
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the coordinator accepted the request, and throws if a client would have to retry it. */
    public boolean send(int coordinator, Identity transaction, boolean commits)
            throws IOException, ExecutionException, InterruptedException {
        Node node = admin.describeCluster().nodes().get().stream()
                .filter(each -> each.id() == coordinator)
                .findFirst()
                .orElseThrow(() -> new IOException("the coordinator " + coordinator + " is not in the metadata"));
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            if (login.isPresent()) {
                byte[] token = ("\0" + login.get().user() + "\0" + login.get().secret()).getBytes(UTF_8);
                call(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
                call(socket, new SaslAuthenticateRequestData().setAuthBytes(token), 1);
            }
            var request = new EndTxnRequestData()
                    .setTransactionalId(transaction.transactionalId())
                    .setProducerId(transaction.producerId())
                    .setProducerEpoch((short) transaction.epoch())
                    .setCommitted(commits);
            Errors error = ((EndTxnResponse) call(socket, request, VERSION)).error();
            if (error.exception() instanceof RetriableException) {
                throw new IOException(error.name());
            }
            return error == Errors.NONE;
        }
    }

    private static AbstractResponse call(Socket socket, ApiMessage request, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "checker", 1);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
        frame.putInt(bytes.remaining()).put(bytes);
        socket.getOutputStream().write(frame.array());
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
}
