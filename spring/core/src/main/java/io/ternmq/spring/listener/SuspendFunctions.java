package io.ternmq.spring.listener;

import java.util.concurrent.Callable;
import kotlin.ResultKt;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.jspecify.annotations.Nullable;

/** Calls Kotlin suspend functions. Loaded only if a listener is one. */
final class SuspendFunctions {

    private SuspendFunctions() {}

    /**
     * Runs the function to its end in {@code runBlocking}. It resumes on the listener's thread, where the trace context
     * and the inherited lane are.
     *
     * @param arguments receives the continuation as its last element
     * @param call      invokes the function with {@code arguments}
     */
    static @Nullable Object call(Object[] arguments, Callable<@Nullable Object> call) throws InterruptedException {
        return BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, (scope, continuation) -> {
            arguments[arguments.length - 1] = continuation;
            try {
                return call.call();
            } catch (Exception e) { // rethrown unchanged, since Kotlin has no checked exceptions
                ResultKt.throwOnFailure(ResultKt.createFailure(e));
                throw new AssertionError(e);
            }
        });
    }
}
