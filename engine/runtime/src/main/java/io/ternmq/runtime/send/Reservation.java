package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import java.util.function.Function;

/**
 * A message whose id and recall handle are known before it is sent.
 *
 * @param message has a delivery time in place of a delay
 */
record Reservation(Message message, SendReceipt receipt) {

    UnsentMessage unsent() {
        return new UnsentMessage(message, receipt.id());
    }

    ReservedSend sentBy(Function<UnsentMessage, SendReceipt> sender) {
        return new ReservedSend() {
            @Override
            public SendReceipt receipt() {
                return receipt;
            }

            @Override
            public SendReceipt send() {
                return sender.apply(unsent());
            }
        };
    }
}
