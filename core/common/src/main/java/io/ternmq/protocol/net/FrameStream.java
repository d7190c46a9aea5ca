package io.ternmq.protocol.net;

/** One end of an ordered, two-way stream of frames between nodes. Thread-safe and non-blocking. */
public interface FrameStream {
    int FRAME_BYTES_MAX = 32 * 1024 * 1024;

    /**
     * Queues a frame of at most {@link #FRAME_BYTES_MAX} bytes. The frame is dropped if the stream has ended. The
     * caller is responsible for limiting the backlog.
     */
    void send(byte[] frame);

    /** Ends the stream. Frames in transit may be lost. */
    void close();

    /** Receives the other end's frames, one at a time, on a thread that must not block. */
    interface Listener {
        void onFrame(byte[] frame);

        void onEnd();
    }
}
