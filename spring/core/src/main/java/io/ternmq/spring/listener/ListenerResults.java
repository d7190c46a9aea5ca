package io.ternmq.spring.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;

/** Awaits the work that a listener returns, so that its message is acknowledged only when that has finished. */
final class ListenerResults {

    private static final String UNIT = "kotlin.Unit";

    /**
     * Name prefixes of asynchronous library types. A listener must not return such a type unless Spring has a reactive
     * adapter for it, because its completion cannot be awaited.
     */
    private static final List<String> UNFINISHED_WORK = List.of(
            "org.reactivestreams.",
            "reactor.core.",
            "io.reactivex.",
            "rx.",
            "io.smallrye.mutiny.",
            "io.vertx.core.Future",
            "kotlinx.coroutines.",
            "kotlin.sequences.",
            "kotlin.Result",
            "scala.concurrent.",
            "org.springframework.web.context.request.async.");

    private static final ClassValue<Boolean> IS_UNFINISHED_WORK = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type == BaseStream.class
                    || type == Iterator.class
                    || isTask(type)
                    || UNFINISHED_WORK.stream().anyMatch(type.getName()::startsWith)
                    || (type.getSuperclass() != null && get(type.getSuperclass()))
                    || Arrays.stream(type.getInterfaces()).anyMatch(this::get);
        }
    };

    private ListenerResults() {}

    private static boolean isTask(Class<?> type) {
        return type == Runnable.class
                || type == Callable.class
                || type == Flow.Publisher.class
                || type.getPackageName().equals("java.util.function");
    }

    static boolean isContinuation(Class<?> parameter) {
        return parameter.getName().equals("kotlin.coroutines.Continuation");
    }

    static boolean isSuspendFunction(Method method) {
        return Arrays.stream(method.getParameterTypes()).anyMatch(ListenerResults::isContinuation);
    }

    /**
     * Returns whether the method's awaited result is a value, which is then the response to a request.
     *
     * @throws IllegalArgumentException if the method returns work that cannot be awaited
     */
    static boolean yieldsValue(Method method, ListenerTypes types) {
        Type[] parameters = method.getGenericParameterTypes();
        return yieldsValue(
                isSuspendFunction(method)
                        ? types.of(parameters[parameters.length - 1]).getGeneric(0)
                        : types.of(method.getGenericReturnType()));
    }

    private static boolean yieldsValue(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == void.class || raw == Void.class || raw.getName().equals(UNIT)) {
            return false;
        }
        if (CompletionStage.class.isAssignableFrom(raw)) {
            return yieldsValue(type.as(CompletionStage.class).getGeneric(0));
        }
        if (Future.class.isAssignableFrom(raw)) {
            return yieldsValue(type.as(Future.class).getGeneric(0));
        }
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(raw);
        if (adapter != null) {
            return !adapter.isNoValue() && !adapter.isMultiValue() && yieldsValue(type.getGeneric(0));
        }
        requireFinished(raw);
        for (ResolvableType part : type.isArray() ? List.of(type.getComponentType()) : List.of(type.getGenerics())) {
            if (Future.class.isAssignableFrom(part.toClass())
                    || CompletionStage.class.isAssignableFrom(part.toClass())
                    || IS_UNFINISHED_WORK.get(part.toClass())) {
                throw cannotAwait(type.toString());
            }
        }
        return true;
    }

    private static void requireFinished(Class<?> type) {
        if (IS_UNFINISHED_WORK.get(type)) {
            throw cannotAwait(type.getName());
        }
    }

    private static IllegalArgumentException cannotAwait(String type) {
        return new IllegalArgumentException("return type: " + type + ", whose outcome cannot be awaited (expected:"
                + " void, a response body, one Future, CompletionStage, Mono or Flux, or a suspend function)");
    }

    /**
     * Blocks until a returned value has completed, and returns its result or null.
     *
     * @throws Exception the failure of the asynchronous work
     */
    static @Nullable Object await(@Nullable Object returned) throws Exception {
        if (returned == null || returned.getClass().getName().equals(UNIT)) {
            return null;
        }
        if (returned instanceof CompletionStage<?> stage) {
            return await(get(toFuture(stage)));
        }
        if (returned instanceof Future<?> future) {
            return await(get(future));
        }
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(returned.getClass());
        if (adapter != null) {
            return await(get(PublisherResult.subscribe(adapter, returned)));
        }
        // checked again at run time, because the declared return type may be Object
        requireFinished(returned.getClass());
        return returned;
    }

    /** Converts a stage without calling {@code toCompletableFuture}, which an implementation need not support. */
    private static Future<?> toFuture(CompletionStage<?> stage) {
        CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
        var _ = stage.whenComplete((value, failure) -> {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    private static @Nullable Object get(Future<?> future) throws Exception {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (InterruptedException e) {
            future.cancel(true);
            throw e;
        }
    }
}
