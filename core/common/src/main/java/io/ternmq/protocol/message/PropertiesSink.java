package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;

/**
 * The sink of a scan that needs only the messages' properties. The log then builds no record for a message of a stored
 * batch, and gives such batches only a small part of its cache.
 */
public interface PropertiesSink extends RecordSink {
    /**
     * Called in place of {@link #accept} for a message of a stored batch.
     *
     * @param properties fill the buffer, which is valid only during the call
     * @param length about the size of the message's record
     * @return false to stop without consuming this message
     */
    boolean acceptProperties(int sysFlag, DirectBuffer properties, int length, long offset);
}
