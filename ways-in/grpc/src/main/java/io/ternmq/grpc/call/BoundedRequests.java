package io.ternmq.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * A request marshaller that limits the number of fields, because a few bytes on the wire can become a hundred on the
 * heap. Fields are counted in the encoded form, before any object is created. Thread-safe.
 *
 * @param <Q> the request type
 */
public final class BoundedRequests<Q> implements MethodDescriptor.Marshaller<Q> {
    /** Maximum fields per request, including nested ones. A sent message has about 15. */
    public static final int FIELDS_MAX = 65_536;

    private final MethodDescriptor.Marshaller<Q> marshaller;
    private final Message prototype;
    private final Q refused;

    private BoundedRequests(MethodDescriptor.PrototypeMarshaller<Q> marshaller) {
        this.marshaller = marshaller;
        this.prototype = (Message) marshaller.getMessagePrototype();
        @SuppressWarnings("unchecked") // The builder creates an empty message of the same type.
        Q empty = (Q) prototype.newBuilderForType().build();
        this.refused = empty;
    }

    /** Returns a copy of the method that uses this marshaller for requests. */
    public static <Q, R> MethodDescriptor<Q, R> of(MethodDescriptor<Q, R> method) {
        return method.toBuilder(
                        new BoundedRequests<>((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()),
                        method.getResponseMarshaller())
                .build();
    }

    /** Returns whether the request is the sentinel for one with too many fields. */
    static <Q> boolean isRefused(MethodDescriptor<Q, ?> method, Q request) {
        return method.getRequestMarshaller() instanceof BoundedRequests<Q> bounded && bounded.refused == request;
    }

    @Override
    public InputStream stream(Q value) {
        return marshaller.stream(value);
    }

    @Override
    public Q parse(InputStream stream) {
        try {
            byte[] bytes = stream.readAllBytes();
            if (left(CodedInputStream.newInstance(bytes), prototype.getDescriptorForType(), FIELDS_MAX) < 0) {
                return refused;
            }
            CodedInputStream input = CodedInputStream.newInstance(bytes);
            input.enableAliasing(true); // Avoids copying message bodies.
            @SuppressWarnings("unchecked")
            Q request = (Q) prototype.getParserForType().parseFrom(input);
            return request;
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("malformed request")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Returns the remaining field budget, which is negative if there are too many fields. */
    private static int left(CodedInputStream input, Descriptor type, int most) throws IOException {
        int left = most;
        for (int tag = input.readTag(); tag != 0 && left >= 0; tag = input.readTag()) {
            left--;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int limit = input.pushLimit(input.readRawVarint32());
                left = left(input, field.getMessageType(), left);
                input.skipRawBytes(Math.max(0, input.getBytesUntilLimit()));
                input.popLimit(limit);
            } else {
                boolean unused = input.skipField(tag);
            }
        }
        return left;
    }
}
