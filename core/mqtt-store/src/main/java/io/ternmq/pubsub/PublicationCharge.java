package io.ternmq.pubsub;

import io.ternmq.protocol.access.Payer;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;

/** Charges one publication to its user's quota, which its shard cannot do, because the server sends it as its own. */
final class PublicationCharge {
    /** With its payer, if it is delayed. */
    final Publication publication;

    private final UserQuota quota;
    private final String topic;
    private final boolean hasPayer;
    private final long expectedBytes;

    PublicationCharge(UserQuota quota, Publication sent, String topic) {
        boolean waits = sent.properties().containsKey(PropertyNames.TIMER_DELAY_MS);
        Payer payer = waits ? quota.payer(topic) : null;
        this.quota = quota;
        this.topic = topic;
        this.hasPayer = payer != null;
        this.publication = payer == null ? sent : with(sent, payer);
        this.expectedBytes =
                (long) MessageRecordLayout.RECORD_BYTES_MIN + sent.name().length() + sent.payload().length;
    }

    private static Publication with(Publication sent, Payer payer) {
        Map<String, String> properties = new LinkedHashMap<>(sent.properties());
        properties.put(PropertyNames.PAYER, payer.format());
        return new Publication(
                sent.name(),
                sent.topic(),
                sent.payload(),
                properties,
                sent.retains(),
                sent.receipt(),
                sent.bornHost(),
                sent.bornMs(),
                sent.isDue());
    }

    /** Returns a callback that replaces the reservation with the result. */
    Callback<HomeChange.HomeResult> reserve(Callback<HomeChange.HomeResult> next) {
        quota.onSent(true, expectedBytes);
        return Callback.of(
                result -> {
                    settle(result.position() >= 0 && result.storedBytes() == 0 ? expectedBytes : result.storedBytes());
                    next.onSuccess(result);
                },
                failure -> {
                    if (failure.errorCode() == ErrorCode.OUTCOME_UNKNOWN) {
                        settle(expectedBytes);
                        next.onUnknown(failure.detail());
                    } else {
                        settle(0);
                        next.onRejected(failure);
                    }
                });
    }

    private void settle(long bytes) {
        quota.onResult(topic, true, expectedBytes, bytes, hasPayer ? bytes : 0);
    }
}
