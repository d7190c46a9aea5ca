package io.ternmq.protocol.receive;

import java.nio.ByteBuffer;

/**
 * The memory into which the records of one response are read. Its owner frees it as a whole, so a result that is
 * dropped on its way leaks nothing. Thread-safe.
 */
public interface ResponseMemory {
    /** For a response that is copied anyway. */
    ResponseMemory HEAP = new ResponseMemory() {
        @Override
        public ByteBuffer allocate(int bytesMin, int bytesExpected) {
            return ByteBuffer.allocate(Math.max(bytesMin, bytesExpected));
        }

        @Override
        public ByteBuffer finish(ByteBuffer buffer, int usedBytes) {
            return usedBytes < buffer.capacity() / 2
                    ? ByteBuffer.allocate(usedBytes).put(0, buffer, 0, usedBytes)
                    : buffer.slice(0, usedBytes);
        }
    };

    /**
     * Returns a buffer, which may be smaller or larger than expected. It stays valid until {@link #finish}, which must
     * follow, even if the owner frees the memory meanwhile.
     */
    ByteBuffer allocate(int bytesMin, int bytesExpected);

    /** Gives back the rest of a buffer. Returns its used part, which is valid until the owner frees the memory. */
    ByteBuffer finish(ByteBuffer buffer, int usedBytes);
}
