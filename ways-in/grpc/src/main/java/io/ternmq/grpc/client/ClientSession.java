package io.ternmq.grpc.client;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.PrintThreadStackTraceCommand;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.VerifyMessageCommand;
import io.grpc.Status;
import io.ternmq.broker.access.AskedConsumer;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Member;
import io.ternmq.grpc.call.CallConnection;
import io.ternmq.grpc.call.ClientHeaders;
import io.ternmq.grpc.convert.MessageViews;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.remoting.RemotingVersion;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A client with an open telemetry stream, and its declared settings. Thread-safe. */
public final class ClientSession implements AskedConsumer {
    /** Maximum number of undeclared transaction topics tracked per client. */
    static final int TRANSACTION_TOPICS_MAX = 1_024;

    private final TelemetryStream stream;
    private final ClientHeaders headers;
    private volatile Member member;
    private final Map<String, Boolean> transactionTopics = new LinkedHashMap<>(4, 0.75f, true);
    private volatile ClientRole role;
    private volatile boolean hasLeft;
    private final PendingQuestions questions = new PendingQuestions();

    ClientSession(ClientHeaders headers, TelemetryStream stream, ClientRole role, Principal principal) {
        this.stream = stream;
        this.headers = headers;
        this.role = role;
        this.member = new Member(headers.clientId(), headers.language(), RemotingVersion.V5_5_0, this, principal);
    }

    public Member member() {
        return member;
    }

    /**
     * Verifies the stream's own signature again, for a stream that was opened before its user existed. Any thread.
     *
     * @throws RefusedException if the stream has no valid signature
     */
    void authenticateAgain() {
        Principal principal = stream.connection().principal(headers);
        member = new Member(headers.clientId(), headers.language(), RemotingVersion.V5_5_0, this, principal);
    }

    ClientRole role() {
        return role;
    }

    void becomes(ClientRole newRole) {
        role = newRole;
    }

    /**
     * Records a transactional send to a topic, which may be undeclared. Returns the least recently used topic if one
     * was evicted.
     */
    Optional<String> sendsTransactions(String topic) {
        synchronized (transactionTopics) {
            transactionTopics.put(topic, true);
            Iterator<String> leastRecent = transactionTopics.keySet().iterator();
            if (transactionTopics.size() <= TRANSACTION_TOPICS_MAX) {
                return Optional.empty();
            }
            String forgotten = leastRecent.next();
            leastRecent.remove();
            return Optional.of(forgotten);
        }
    }

    /** Returns the topics of the most recent transactional sends. */
    List<String> transactionTopics() {
        synchronized (transactionTopics) {
            return List.copyOf(transactionTopics.keySet());
        }
    }

    /** Returns whether the client declared the topic or sent transactional messages to it. */
    boolean isProducerOf(String topic) {
        synchronized (transactionTopics) {
            if (transactionTopics.containsKey(topic)) {
                return true;
            }
        }
        return role.topics().contains(topic);
    }

    TelemetryStream stream() {
        return stream;
    }

    @Override
    public boolean isOpen() {
        return !hasLeft && stream.isOpen();
    }

    public boolean isOver(CallConnection connection) {
        return stream.connection() == connection;
    }

    /** Marks the client as terminated. Its stream may stay open for a while. */
    void leaves() {
        hasLeft = true;
    }

    /** Sends a command if the stream is writable. {@code afterSend} always runs, on the stream's event loop. */
    public void tell(TelemetryCommand command, Runnable told) {
        inLoop(open -> {
            try {
                if (open.isReady()) {
                    open.write(command);
                }
            } finally {
                told.run();
            }
        });
    }

    @Override
    public String remoteAddress() {
        return stream.connection().peer().toString();
    }

    @Override
    public String protocol() {
        return "grpc";
    }

    /** No-op: these clients do not rebalance queues. */
    @Override
    public void membersChanged(String group) {}

    @Override
    public void close() {
        inLoop(open -> open.end(Status.ABORTED.withDescription("heartbeat timeout")));
    }

    @Override
    public void threadStack(Consumer<@Nullable String> answer) {
        ask(
                nonce -> TelemetryCommand.newBuilder()
                        .setPrintThreadStackTraceCommand(
                                PrintThreadStackTraceCommand.newBuilder().setNonce(nonce)),
                command -> answer.accept(
                        command == null ? null : command.getThreadStackTrace().getThreadStackTrace()));
    }

    @Override
    public void consume(byte[] record, Consumer<@Nullable Verdict> answer) {
        MessageRecord view = new MessageRecord().wrap(new UnsafeBuffer(record), 0, record.length);
        ask(
                nonce -> TelemetryCommand.newBuilder()
                        .setVerifyMessageCommand(VerifyMessageCommand.newBuilder()
                                .setNonce(nonce)
                                .setMessage(new MessageViews().sent(view))),
                command -> answer.accept(
                        command == null ? null : verdict(command.getStatus().getCode())));
    }

    /** Handles a client's response. Event loop only. */
    void answered(String nonce, TelemetryCommand command) {
        questions.answered(nonce, command);
    }

    /** Called on the event loop when the stream has ended. */
    void ended() {
        questions.giveUpAll();
    }

    private void ask(Function<String, TelemetryCommand.Builder> question, Consumer<@Nullable TelemetryCommand> answer) {
        inLoop(open -> {
            String nonce = open.isOpen() && open.isReady() ? questions.expect(answer) : null;
            if (nonce == null) {
                answer.accept(null);
            } else {
                open.write(question.apply(nonce).build());
                open.connection().loop().later(PendingQuestions.ANSWER_MS_MAX, () -> questions.answered(nonce, null));
            }
        });
    }

    private static Verdict verdict(Code code) {
        return switch (code) {
            case OK -> Verdict.CONSUMED;
            case FAILED_TO_CONSUME_MESSAGE -> Verdict.FAILED;
            default -> Verdict.UNSUPPORTED;
        };
    }

    private void inLoop(Consumer<TelemetryStream> work) {
        stream.connection().loop().replies().run(() -> work.accept(stream));
    }
}
