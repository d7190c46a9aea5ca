package io.ternmq.grpc.client;

import apache.rocketmq.v2.CustomizedBackoff;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.Metric;
import apache.rocketmq.v2.Settings;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.grpc.convert.Times;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.util.List;
import java.util.Objects;

/** Builds the settings returned to a client: its own settings plus the server's overrides. */
public final class ClientSettingsResponse {
    private static final int SEND_ATTEMPTS = 3;
    private static final long SEND_BACKOFF_MS = 10;
    private static final long SEND_BACKOFF_MS_MAX = 1_000;
    private static final int SEND_BACKOFF_MULTIPLIER = 2;
    private static final int RECEIVE_COUNT = 32;
    /** The long-poll timeout that consumers are configured with, in milliseconds. */
    public static final long RECEIVE_WAIT_MS = 20_000;

    private ClientSettingsResponse() {}

    static Settings ofProducer(Settings requested) {
        Settings.Builder response =
                requested.toBuilder().setMetric(Metric.newBuilder().setOn(false));
        response.getBackoffPolicyBuilder()
                .setMaxAttempts(SEND_ATTEMPTS)
                .setExponentialBackoff(exponential(SEND_BACKOFF_MS, SEND_BACKOFF_MS_MAX, SEND_BACKOFF_MULTIPLIER));
        response.getPublishingBuilder()
                .setMaxBodySize(MessageRecordLayout.BODY_BYTES_MAX)
                .setValidateMessageType(true);
        return response.build();
    }

    static Settings ofConsumer(Settings requested, GroupAdmin.Settings group) {
        Settings.Builder response =
                requested.toBuilder().setMetric(Metric.newBuilder().setOn(false));
        response.getSubscriptionBuilder()
                .setFifo(group.ordered())
                .setReceiveBatchSize(RECEIVE_COUNT)
                .setLongPollingTimeout(Times.duration(RECEIVE_WAIT_MS));
        apache.rocketmq.v2.RetryPolicy.Builder backoff =
                response.getBackoffPolicyBuilder().setMaxAttempts(group.retriesMax() + 1);
        GroupAdmin.Backoff delays = group.retryDelays();
        if (delays.multiplier() > 0) {
            backoff.setExponentialBackoff(exponential(delays.initialMs(), delays.maxMs(), delays.multiplier()));
        } else {
            backoff.setCustomizedBackoff(
                    table(Objects.requireNonNullElseGet(delays.delaysMs(), GroupMembers::delayLevelsMs)));
        }
        return response.build();
    }

    private static ExponentialBackoff exponential(long initialMs, long maxMs, long multiplier) {
        return ExponentialBackoff.newBuilder()
                .setInitial(Times.duration(initialMs))
                .setMax(Times.duration(maxMs))
                .setMultiplier((float) multiplier)
                .build();
    }

    private static CustomizedBackoff table(List<Long> delaysMs) {
        CustomizedBackoff.Builder table = CustomizedBackoff.newBuilder();
        delaysMs.forEach(delayMs -> table.addNext(Times.duration(delayMs)));
        return table.build();
    }
}
