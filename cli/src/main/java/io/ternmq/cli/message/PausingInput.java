package io.ternmq.cli.message;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Standard input, which lets the command finish its pending work before a read that may block. Not thread-safe. */
final class PausingInput extends FilterInputStream {
    private Runnable onPause = () -> {};

    PausingInput(InputStream in) {
        super(in);
    }

    void onPause(Runnable action) {
        onPause = action;
    }

    /** Returns whether a read may block. After a failure it returns false, so that the read reports it. */
    boolean isPaused() {
        try {
            return in.available() == 0;
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public int read(byte[] bytes, int index, int length) throws IOException {
        if (isPaused()) {
            onPause.run();
        }
        return in.read(bytes, index, length);
    }
}
