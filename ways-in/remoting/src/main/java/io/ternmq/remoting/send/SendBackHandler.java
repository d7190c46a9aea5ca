package io.ternmq.remoting.send;

import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.retry.HandBack;
import io.ternmq.broker.send.HandBacks;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;

/** Handles messages that a consumer sends back for retry. */
public final class SendBackHandler implements RequestHandler {
    /** Older clients send a meaningless retry limit. */
    private static final int VERSION_WITH_RETRY_MAX = 121;

    private final BrokerAccess access;
    private final HandBacks handBacks;

    public SendBackHandler(BrokerAccess access) {
        this.access = access;
        this.handBacks = new HandBacks(access.broker());
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("group");
        int retryMax = request.version() >= VERSION_WITH_RETRY_MAX ? request.getInt("maxReconsumeTimes", -1) : -1;
        String named = request.get("originTopic");
        String failure = request.get("failure");
        String origin = named == null ? Names.retryTopic(group) : named;
        handBacks.handBack(
                exchange.connection(),
                new HandBacks.Returned(
                        group,
                        request.getLong("offset"),
                        new HandBack.Wish(
                                request.getInt("delayLevel"),
                                retryMax,
                                failure == null ? "" : failure,
                                request.getInt("retries", 0))),
                new ExchangeAnswer<>(exchange, bytes -> {
                    access.traffic().handedBack(origin, group, bytes);
                    exchange.succeed();
                }));
    }
}
