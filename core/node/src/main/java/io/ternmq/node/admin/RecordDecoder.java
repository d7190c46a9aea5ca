package io.ternmq.node.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.protocol.access.Principal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@link MessageAdmin#decode} on the node that is asked, without any shard. Thread-safe. */
public interface RecordDecoder {
    /** Never waits for the network. */
    DecodedRecord decode(Principal user, byte[] record);

    static boolean handles(AdminCall call) {
        return call.operation().name().equals("messages.decode");
    }

    /** @param decoder null without a schema registry */
    static DecodedRecord invoke(@Nullable RecordDecoder decoder, Principal user, AdminCall call) {
        try {
            user.requireAuthenticated();
            if (decoder == null) {
                throw DecodedRecord.noRegistry();
            }
            return decoder.decode(
                    user, (byte[]) Objects.requireNonNull(call.arguments().get(0)));
        } catch (RuntimeException failure) {
            throw AdminThreads.translate(failure);
        }
    }
}
