package io.ternmq.remoting.send;

import io.ternmq.broker.send.SendBackService;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.retry.SendBackCopier;

/** Handles messages that a consumer sends back for retry. */
public final class SendBackHandler implements RemotingHandler {
    /** Older clients send a meaningless retry limit. */
    private static final int VERSION_WITH_RETRY_MAX = 121;

    private final RemotingContext context;
    private final SendBackService sendBackService;

    public SendBackHandler(RemotingContext context) {
        this.context = context;
        this.sendBackService = new SendBackService(context.broker());
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        int retryMax = request.version() >= VERSION_WITH_RETRY_MAX ? request.getInt("maxReconsumeTimes", -1) : -1;
        String originTopic = request.get("originTopic");
        String failure = request.get("failure");
        String origin = originTopic == null ? Names.retryTopic(group) : originTopic;
        sendBackService.sendBack(
                exchange.connection(),
                new SendBackService.Request(
                        group,
                        request.getLong("offset"),
                        new SendBackCopier.Options(
                                request.getInt("delayLevel"),
                                retryMax,
                                failure == null ? "" : failure,
                                request.getInt("retries", 0))),
                new ExchangeCallback<>(exchange, bytes -> {
                    context.traffic().recordSentBack(origin, group, bytes);
                    exchange.succeed();
                }));
    }
}
