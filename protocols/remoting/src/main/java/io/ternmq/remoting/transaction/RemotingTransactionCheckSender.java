package io.ternmq.remoting.transaction;

import io.ternmq.broker.core.TransactionCheckTransport;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.RemotingConnection;
import io.ternmq.shard.claim.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends transaction checks to remoting producers. */
public final class RemotingTransactionCheckSender implements TransactionCheckTransport {
    private final String brokerName;

    public RemotingTransactionCheckSender(String brokerName) {
        this.brokerName = brokerName;
    }

    @Override
    public boolean supports(Connection producer) {
        return producer instanceof RemotingConnection client && client.isOpen();
    }

    @Override
    public boolean isWritable(Connection producer) {
        return ((RemotingConnection) producer).hasOutboundCapacity();
    }

    @Override
    public void sendCheck(Connection producer, long position, long offset, byte[] message, Runnable afterSend) {
        ((RemotingConnection) producer)
                .callOneway(
                        new ClientCall(RequestCode.CHECK_TRANSACTION_STATE, fields(position, offset, message), message),
                        afterSend);
    }

    private Map<String, String> fields(long position, long offset, byte[] message) {
        MessageRecord record = new MessageRecord().wrap(new UnsafeBuffer(message), 0, message.length);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("topic", record.topic());
        fields.put("commitLogOffset", Long.toString(position));
        fields.put("tranStateTableOffset", Long.toString(offset));
        fields.put("offsetMsgId", new OffsetMessageId(record.storeHost(), position).encode());
        fields.put("bname", brokerName);
        String uniqueKey = record.property(PropertyNames.UNIQUE_KEY);
        if (uniqueKey != null) {
            fields.put("msgId", uniqueKey);
            fields.put("transactionId", uniqueKey);
        }
        return fields;
    }
}
