package io.ternmq.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The process at the other end of the pipe that standard output is written to. The OS reports how many bytes are
 * unread and whether the reader has closed the pipe. Detecting a closed pipe needs reflective access to JDK internals,
 * which the launcher script grants.
 */
public final class PipeReader implements OutputReader {

    private static final Path STANDARD_OUTPUT = Path.of("/dev/fd/1");
    private static final int FILE_TYPE = 0xF000;
    private static final int PIPE = 0x1000;
    private static final int ERROR_OR_HANG_UP = 8 | 16;

    private static final int SPINS = 2_000;
    private static final long PAUSE_NS = 20_000;

    private final FileInputStream pipe;
    private final Method poll;
    private volatile boolean mayLeave;

    private PipeReader(FileInputStream pipe, Method poll) {
        this.pipe = pipe;
        this.poll = poll;
    }

    public static OutputReader ofStandardOutput() {
        Method poll = poll();
        return poll != null && isPipe()
                ? new PipeReader(new FileInputStream(FileDescriptor.out), poll)
                : OutputReader.IMMEDIATE;
    }

    private static boolean isPipe() {
        try {
            return ((int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & FILE_TYPE) == PIPE;
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    private static @Nullable Method poll() {
        try {
            Method method = Class.forName("sun.nio.ch.Net")
                    .getDeclaredMethod("poll", FileDescriptor.class, int.class, long.class);
            return method.trySetAccessible() ? method : null;
        } catch (ReflectiveOperationException anotherJvm) {
            return null;
        }
    }

    @Override
    public boolean hasRead(BooleanSupplier stopped) {
        for (int i = 0; unreadBytes() > 0; i++) {
            if (isGone() || stopped.getAsBoolean()) {
                return unreadBytes() == 0;
            }
            if (i < SPINS) {
                Thread.onSpinWait();
            } else {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
        return true;
    }

    private int unreadBytes() {
        try {
            return pipe.available();
        } catch (IOException closed) {
            return 0;
        }
    }

    @Override
    public void allowLeaving() {
        mayLeave = true;
    }

    @Override
    public boolean hasLeftAsAllowed() {
        return mayLeave && isGone();
    }

    @Override
    public boolean isGone() {
        try {
            return ((int) poll.invoke(null, FileDescriptor.out, 0, 0L) & ERROR_OR_HANG_UP) != 0;
        } catch (IllegalAccessException | InvocationTargetException unknown) {
            return false;
        }
    }
}
