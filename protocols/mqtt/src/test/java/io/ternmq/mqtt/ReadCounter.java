package io.ternmq.mqtt;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.StorageFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts the reads of a directory's files, which shows what an operation costs without measuring time. */
final class ReadCounter {
    final AtomicLong countOnEventLoop = new AtomicLong();
    final AtomicLong bytesOnReaders = new AtomicLong();

    /** If set, the next read on a reader thread takes it, and waits until it completes. */
    final AtomicReference<@Nullable CompletableFuture<Void>> stall = new AtomicReference<>();

    /** The reads of the event loop and the reader threads wait for this. */
    volatile CompletableFuture<?> disk = CompletableFuture.completedFuture(true);

    LogDirectory of(LogDirectory directory) {
        return counted(LogDirectory.class, directory);
    }

    private <T> T counted(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            Object result;
            try {
                result = method.invoke(target, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            if (method.getName().equals("read")) {
                count((Integer) result);
            }
            return result instanceof StorageFile file
                    ? counted(StorageFile.class, file)
                    : result instanceof LogDirectory child ? of(child) : result;
        }));
    }

    private void count(int bytes) {
        String thread = Thread.currentThread().getName();
        if (thread.startsWith("tern-mqtt")) {
            countOnEventLoop.incrementAndGet();
            disk.join();
        } else if (thread.startsWith("tern-read")) {
            bytesOnReaders.addAndGet(bytes);
            Optional.ofNullable(stall.getAndSet(null)).ifPresent(CompletableFuture::join);
            disk.join();
        }
    }
}
