package io.ternmq.contract;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.TernMQ;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.SendListener;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.OpenOptions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A view of a queue whose next attempts to send can lose their response, or arrive late. */
final class FaultySends implements AutoCloseable {
    enum Fault {
        LOST_RESPONSE,
        LATE_REQUEST
    }

    final TernMQ mq;
    /** Runs when an attempt has been stored, before its response is lost. */
    volatile Runnable whenLost = () -> {};

    private final Engine engine;
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final Queue<Supplier<CompletableFuture<?>>> late = new ConcurrentLinkedQueue<>();

    FaultySends(TernMQ queue) {
        engine = EngineMQ.engineOf(queue);
        Object view = Proxy.newProxyInstance(Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, this::call);
        mq = PatientSends.of(EngineMQ.of((Engine) view, OpenOptions.NONE));
    }

    void inject(List<Fault> next) {
        faults.addAll(next);
    }

    /** Delivers the requests that were held back, and waits until each has succeeded or failed. */
    void deliverLate() {
        for (var request = late.poll(); request != null; request = late.poll()) {
            request.get().handle((result, failure) -> true).join();
        }
    }

    private @Nullable Object call(Object proxy, Method method, Object[] arguments) throws Throwable {
        Fault fault = method.getName().equals("submit") ? faults.poll() : null;
        if (fault == null) {
            try {
                return method.getName().equals("close") ? null : method.invoke(engine, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
        Supplier<CompletableFuture<?>> request =
                () -> engine.send((Partition) arguments[0], (OutgoingMessage) arguments[1]);
        Runnable fail =
                () -> ((SendListener<?>) arguments[2]).onComplete(null, new OutcomeUnknownException(fault.name()));
        if (fault == Fault.LATE_REQUEST) {
            late.add(request);
            fail.run();
        } else {
            var _ = request.get().thenRunAsync(whenLost).whenComplete((done, failure) -> fail.run());
        }
        return null;
    }

    @Override
    public void close() {
        mq.close();
    }
}
