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
 */
public final class BoundedRequestMarshaller<Q> implements MethodDescriptor.Marshaller<Q> {
    /** Maximum fields per request, including nested ones. A sent message has about 15. */
    public static final int FIELDS_MAX = 65_536;

    private final MethodDescriptor.Marshaller<Q> marshaller;
    private final Message prototype;
    private final Q rejected;

    private BoundedRequestMarshaller(MethodDescriptor.PrototypeMarshaller<Q> marshaller) {
        this.marshaller = marshaller;
        this.prototype = (Message) marshaller.getMessagePrototype();
        // The cast is safe because the builder creates a message of the prototype's type.
        @SuppressWarnings("unchecked")
        Q empty = (Q) prototype.newBuilderForType().build();
        this.rejected = empty;
    }

    /** Returns a copy of the method that uses this marshaller for requests. */
    public static <Q, R> MethodDescriptor<Q, R> of(MethodDescriptor<Q, R> method) {
        return method.toBuilder(
                        new BoundedRequestMarshaller<>(
                                (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()),
                        method.getResponseMarshaller())
                .build();
    }

    /** Returns whether the request had too many fields, so that the marshaller replaced it with a placeholder. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    static <Q> boolean isRejected(MethodDescriptor<Q, ?> method, Q request) {
        return method.getRequestMarshaller() instanceof BoundedRequestMarshaller<Q> bounded
                && bounded.rejected == request;
    }

    @Override
    public InputStream stream(Q value) {
        return marshaller.stream(value);
    }

    @Override
    public Q parse(InputStream stream) {
        try {
            byte[] bytes = stream.readAllBytes();
            if (remainingFields(CodedInputStream.newInstance(bytes), prototype.getDescriptorForType(), FIELDS_MAX)
                    < 0) {
                return rejected;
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
    private static int remainingFields(CodedInputStream input, Descriptor type, int budget) throws IOException {
        int remaining = budget;
        for (int tag = input.readTag(); tag != 0 && remaining >= 0; tag = input.readTag()) {
            remaining--;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int limit = input.pushLimit(input.readRawVarint32());
                remaining = remainingFields(input, field.getMessageType(), remaining);
                input.skipRawBytes(Math.max(0, input.getBytesUntilLimit()));
                input.popLimit(limit);
            } else {
                var _ = input.skipField(tag);
            }
        }
        return remaining;
    }
}
