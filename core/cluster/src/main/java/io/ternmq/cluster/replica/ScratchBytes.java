package io.ternmq.cluster.replica;

import java.lang.ref.WeakReference;

/** An array that is reused until the next garbage collection, so an idle shard does not keep it. Not thread-safe. */
public final class ScratchBytes {
    private WeakReference<byte[]> kept = new WeakReference<>(null);

    /** Returns an array with arbitrary content, which is valid until the next call. */
    public byte[] atLeast(int bytes) {
        byte[] array = kept.get();
        if (array == null || array.length < bytes) {
            array = new byte[bytes + bytes / 4];
            kept = new WeakReference<>(array);
        }
        return array;
    }
}
