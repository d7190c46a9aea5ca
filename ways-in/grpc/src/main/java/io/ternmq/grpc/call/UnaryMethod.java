package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.ternmq.broker.command.RefusedException;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a method with a single request, and guarantees a response.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class UnaryMethod<Q, R> implements ServerCallHandler<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryMethod.class);
    /** One more than expected, to detect a second request. */
    private static final int REQUESTS = 2;

    private final Function<Status, R> ofStatus;
    private final BiConsumer<Call<R>, Q> handler;

    /**
     * Creates the handler.
     *
     * @param method a method whose response has a status field
     * @param handler responds synchronously or asynchronously; its exceptions become error responses
     */
    public UnaryMethod(MethodDescriptor<Q, R> method, BiConsumer<Call<R>, Q> handler) {
        Message answer = (Message)
                ((MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
        FieldDescriptor field = answer.getDescriptorForType().findFieldByName("status");
        this.ofStatus = status -> {
            @SuppressWarnings("unchecked") // A builder creates messages of its prototype's type.
            R made = (R) answer.newBuilderForType().setField(field, status).build();
            return made;
        };
        this.handler = handler;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> serverCall, Metadata metadata) {
        CallConnection connection =
                Objects.requireNonNull(serverCall.getAttributes().get(CallConnection.KEY));
        Call<R> call = new Call<>(serverCall, connection, ClientHeaders.read(metadata), ofStatus);
        serverCall.request(REQUESTS);
        return new Listener(call, serverCall.getMethodDescriptor());
    }

    private void handle(Call<R> call, Q request) {
        try {
            call.headers().check();
            call.identify();
            handler.accept(call, request);
        } catch (CallRefused refused) {
            call.refuse(refused);
        } catch (RefusedException why) {
            call.refuse(why);
        } catch (RuntimeException e) {
            LOG.error("Failed to handle a gRPC request", e);
            call.fail();
        }
    }

    private final class Listener extends ServerCall.Listener<Q> {
        private final Call<R> call;
        private final MethodDescriptor<Q, R> method;
        private @Nullable Q request;

        Listener(Call<R> call, MethodDescriptor<Q, R> method) {
            this.call = call;
            this.method = method;
        }

        @Override
        public void onMessage(Q message) {
            if (request == null) {
                request = message;
            } else {
                call.end(io.grpc.Status.INVALID_ARGUMENT.withDescription("more than one request in a call"));
            }
        }

        @Override
        public void onHalfClose() {
            Q message = request;
            request = null; // Do not retain the request while the response is pending.
            if (message == null) {
                call.end(io.grpc.Status.INVALID_ARGUMENT.withDescription("a call without a request"));
            } else if (BoundedRequests.isRefused(method, message)) {
                call.refuse(
                        Code.PAYLOAD_TOO_LARGE,
                        "request: too many fields (expected: at most " + BoundedRequests.FIELDS_MAX + ")");
            } else {
                handle(call, message);
            }
        }

        @Override
        public void onReady() {
            call.ready();
        }

        @Override
        public void onCancel() {
            call.lost();
        }

        @Override
        public void onComplete() {
            call.ended();
        }
    }
}
