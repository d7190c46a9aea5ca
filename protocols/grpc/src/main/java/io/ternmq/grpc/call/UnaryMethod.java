package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a method with a single request, and guarantees a response. */
public final class UnaryMethod<Q, R> implements ServerCallHandler<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryMethod.class);
    /**
     * The number of request messages to ask gRPC for. Only one is expected; asking for two detects a client that sends
     * a second.
     */
    private static final int REQUESTS = 2;

    private final Function<Status, R> ofStatus;
    private final BiConsumer<GrpcCall<R>, Q> handler;

    /**
     * @param method a method whose response has a status field
     * @param handler responds synchronously or asynchronously; its exceptions become error responses
     */
    public UnaryMethod(MethodDescriptor<Q, R> method, BiConsumer<GrpcCall<R>, Q> handler) {
        Message prototype = (Message)
                ((MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
        FieldDescriptor field = prototype.getDescriptorForType().findFieldByName("status");
        this.ofStatus = status -> {
            @SuppressWarnings("unchecked") // A builder creates messages of its prototype's type.
            R response =
                    (R) prototype.newBuilderForType().setField(field, status).build();
            return response;
        };
        this.handler = handler;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> serverCall, Metadata metadata) {
        GrpcConnection connection =
                Objects.requireNonNull(serverCall.getAttributes().get(GrpcConnection.KEY));
        GrpcCall<R> grpcCall = new GrpcCall<>(serverCall, connection, ClientHeaders.read(metadata), ofStatus);
        serverCall.request(REQUESTS);
        return new Listener(grpcCall, serverCall.getMethodDescriptor());
    }

    private void handle(GrpcCall<R> grpcCall, Q request) {
        try {
            grpcCall.headers().check();
            grpcCall.authenticate();
            handler.accept(grpcCall, request);
        } catch (CallRejectedException rejected) {
            grpcCall.reject(rejected);
        } catch (RejectedException rejection) {
            grpcCall.reject(rejection);
        } catch (RuntimeException e) {
            LOG.error("Failed to handle a gRPC request", e);
            grpcCall.fail();
        }
    }

    private final class Listener extends ServerCall.Listener<Q> {
        private final GrpcCall<R> grpcCall;
        private final MethodDescriptor<Q, R> method;
        private @Nullable Q request;

        Listener(GrpcCall<R> grpcCall, MethodDescriptor<Q, R> method) {
            this.grpcCall = grpcCall;
            this.method = method;
        }

        @Override
        public void onMessage(Q message) {
            if (request == null) {
                request = message;
            } else {
                grpcCall.end(io.grpc.Status.INVALID_ARGUMENT.withDescription("more than one request in a call"));
            }
        }

        @Override
        public void onHalfClose() {
            Q message = request;
            request = null; // Do not retain the request while the response is pending.
            if (message == null) {
                grpcCall.end(io.grpc.Status.INVALID_ARGUMENT.withDescription("a call without a request"));
            } else if (BoundedRequestMarshaller.isRejected(method, message)) {
                grpcCall.hit(LimitKind.REQUEST_SIZE);
                grpcCall.reject(
                        Code.PAYLOAD_TOO_LARGE,
                        "request: too many fields (expected: at most " + BoundedRequestMarshaller.FIELDS_MAX + ")");
            } else {
                handle(grpcCall, message);
            }
        }

        @Override
        public void onReady() {
            grpcCall.onReady();
        }

        @Override
        public void onCancel() {
            grpcCall.onCancelled();
        }

        @Override
        public void onComplete() {
            grpcCall.onEnded();
        }
    }
}
