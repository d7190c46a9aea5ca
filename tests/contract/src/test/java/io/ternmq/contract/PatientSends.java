package io.ternmq.contract;

import io.ternmq.Producer;
import io.ternmq.TernMQ;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Set;

/** An instance's own sends time out after three seconds, which an fsync on a busy machine can exceed. */
final class PatientSends {
    private static final Set<String> SENDS = Set.of("send", "sendAsync", "reserve", "cancel");

    private PatientSends() {}

    /** Returns a view of the instance whose sends have a longer timeout. */
    static TernMQ of(TernMQ mq) {
        Producer patient = mq.producer().timeout(Duration.ofSeconds(25)).open();
        return (TernMQ) Proxy.newProxyInstance(
                TernMQ.class.getClassLoader(), new Class<?>[] {TernMQ.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(SENDS.contains(method.getName()) ? patient : mq, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
