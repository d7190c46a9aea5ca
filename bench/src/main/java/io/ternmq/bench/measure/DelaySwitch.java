package io.ternmq.bench.measure;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Turns injected delays on and off in all processes that map the same one-byte file. Thread-safe. */
public final class DelaySwitch {
    private final ByteBuffer shared;

    public DelaySwitch(Path file) throws IOException {
        try (var channel = FileChannel.open(file, CREATE, READ, WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, 1);
        }
    }

    public synchronized boolean isOn() {
        return shared.get(0) != 0;
    }

    public synchronized void set(boolean isOn) {
        shared.put(0, (byte) (isOn ? 1 : 0));
    }
}
