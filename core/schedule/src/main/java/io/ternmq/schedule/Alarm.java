package io.ternmq.schedule;

/** A one-shot timer on the engine's clock, which tests can advance. */
@FunctionalInterface
public interface Alarm {
    /**
     * Schedules a call and returns the action that cancels it.
     *
     * @param delayMs 0 or more
     * @param call must not block
     */
    Runnable after(long delayMs, Runnable call);
}
