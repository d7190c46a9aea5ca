package io.ternmq.spring.listener;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.springframework.core.ReactiveAdapter;

/** Subscribes to a listener's reactive result. Loaded only if the application has Reactive Streams. */
final class PublisherResult implements Subscriber<Object> {

    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    private final boolean keepsValue;
    private @Nullable Object value;

    private PublisherResult(boolean keepsValue) {
        this.keepsValue = keepsValue;
    }

    /** Returns a future of the single value, or of null for a stream. Cancelling it cancels the subscription. */
    static Future<?> subscribe(ReactiveAdapter adapter, Object source) {
        PublisherResult subscriber = new PublisherResult(!adapter.isMultiValue());
        adapter.toPublisher(source).subscribe(subscriber);
        return subscriber.result;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        var _ = result.whenComplete((last, failure) -> {
            if (result.isCancelled()) {
                subscription.cancel();
            }
        });
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Object next) {
        if (keepsValue) {
            value = next;
        }
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        result.complete(value);
    }
}
