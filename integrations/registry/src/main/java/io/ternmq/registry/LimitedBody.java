package io.ternmq.registry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Collects a response body until it ends or has enough lines. Fails if it is too large. */
final class LimitedBody implements BodySubscriber<String> {

    private static final int BYTES_MAX = 8 * 1024 * 1024;

    private final int linesMax;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CompletableFuture<String> whole = new CompletableFuture<>();
    private Flow.@Nullable Subscription subscription;
    private int lines;

    LimitedBody(int linesMax) {
        this.linesMax = linesMax;
    }

    @Override
    public CompletionStage<String> getBody() {
        return whole;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription = given;
        given.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
        for (ByteBuffer part : parts) {
            while (part.hasRemaining() && bytes.size() <= BYTES_MAX) {
                byte next = part.get();
                bytes.write(next);
                lines += next == '\n' ? 1 : 0;
            }
        }
        if (lines >= linesMax) {
            whole.complete(text());
            cancel();
        } else if (bytes.size() > BYTES_MAX) {
            whole.completeExceptionally(new IOException("a response of more than " + BYTES_MAX + " bytes"));
            cancel();
        }
    }

    /** Returns what has arrived so far. Thread-safe. */
    String text() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private void cancel() {
        Flow.Subscription current = subscription;
        if (current != null) {
            current.cancel();
        }
    }

    @Override
    public void onError(Throwable failure) {
        whole.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        whole.complete(text());
    }
}
