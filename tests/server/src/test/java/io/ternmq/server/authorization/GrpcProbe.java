package io.ternmq.server.authorization;

import apache.rocketmq.v2.MessagingServiceGrpc;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ternmq.Credentials;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Calls each method of RocketMQ's gRPC service. */
final class GrpcProbe implements RequestProbe {
    private static final Set<String> FILLED = Set.of(
            "topic",
            "group",
            "message_queue",
            "messages",
            "entries",
            "system_properties",
            "filter_expression",
            "invisible_duration",
            "settings",
            "subscription");
    private static final Map<String, Object> VALUES = Map.of(
            "name",
            TARGET,
            "message_id",
            "0123456789ABCDEF",
            "receipt_handle",
            "t.0.0.1",
            "expression",
            "*",
            "batch_size",
            1,
            "seconds",
            60L,
            "body",
            ByteString.copyFromUtf8("forged"));
    private static final Set<String> CONSTANTS = Set.of("TAG", "NORMAL", "SIMPLE_CONSUMER", "IDENTITY", "COMMIT");

    @Override
    public Map<String, String> sendAll(SecuredServer server, Credentials user) throws GeneralSecurityException {
        Map<String, String> responses = new TreeMap<>();
        try (var client = new GrpcClient(server, user)) {
            for (MethodDescriptor<?, ?> method :
                    MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
                String response = call(client, method);
                responses.put(
                        method.getBareMethodName(),
                        RequestProbe.text(response.contains("code: " + Transport.REJECTED), response));
            }
        }
        return responses;
    }

    @SuppressWarnings("unchecked") // a message of the method's own type
    private static <Q> String call(GrpcClient client, MethodDescriptor<Q, ?> method) {
        var empty = (Message)
                ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype();
        return client.call(method, (Q) filled(empty.toBuilder()));
    }

    private static Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case MESSAGE -> FILLED.contains(field.getName()) ? filled(message.newBuilderForField(field)) : null;
                case ENUM ->
                    field.getEnumType().getValues().stream()
                            .filter(each -> CONSTANTS.contains(each.getName()))
                            .findFirst()
                            .orElse(null);
                default -> VALUES.get(field.getName());
            };
            if (value != null) {
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }
}
