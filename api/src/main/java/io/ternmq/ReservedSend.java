package io.ternmq;

/**
 * A message that has its id and recall handle but is not sent yet; see {@link Producer#reserve}. It holds no resource,
 * so it can simply be dropped. Not thread-safe.
 */
public interface ReservedSend {

    /**
     * Returns the provisional receipt.
     *
     * @return the message's id and, if it is delayed, a recall handle that is valid once {@link #send} has returned;
     *     the partition's number and the offset are -1
     */
    SendReceipt receipt();

    /**
     * Sends the message and waits, like {@link Producer#send(Message)}. Call it once.
     *
     * @return the final receipt
     */
    SendReceipt send();
}
