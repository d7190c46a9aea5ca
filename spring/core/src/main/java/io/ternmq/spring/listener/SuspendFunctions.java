package io.ternmq.spring.listener;

import java.util.concurrent.Callable;
import kotlin.ResultKt;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.jspecify.annotations.Nullable;

/** Calls Kotlin suspend functions. This class is loaded only if some listener is a suspend function. */
final class SuspendFunctions {

    private SuspendFunctions() {}

    /**
     * Runs the function to completion in {@code runBlocking}. After a suspension the function resumes on the
     * listener's thread, which holds the trace context and the canary lane that sends inherit.
     *
     * @param arguments receives the continuation as its last element
     * @param call invokes the function with {@code arguments}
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
