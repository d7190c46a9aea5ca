package io.ternmq;

import java.util.List;
import java.util.Optional;

/**
 * Messages that the queue sends by the clock: one for each moment of a schedule, whatever crashes meanwhile. In an embedded queue they are sent
 * while it is open.
 */
public interface Schedules {

    /**
     * Makes a schedule, or replaces that of the same name. To be called at each start of an application. A
     * paused schedule stays paused until {@link #resume}.
     *
     * @param schedule what is sent when
     * @return how it is doing
     * @throws InvalidRequestException when something about it is wrong; names it
     */
    ScheduleStatus put(Schedule schedule);

    /**
     * Which schedules there are.
     *
     * @return in the order of their names
     */
    List<ScheduleStatus> list();

    /**
     * Looks for a schedule.
     *
     * @param name which
     * @return empty when it does not exist
     */
    default Optional<ScheduleStatus> get(String name) {
        return list().stream().filter(one -> one.name().equals(name)).findFirst();
    }

    /**
     * Deletes a schedule. The messages that it sent stay.
     *
     * @param name which
     * @return how it was
     * @throws InvalidRequestException when it does not exist
     */
    ScheduleStatus delete(String name);

    /**
     * Has a schedule send nothing until it is resumed.
     *
     * @param name which
     * @return how it is doing
     * @throws InvalidRequestException when it does not exist
     */
    ScheduleStatus pause(String name);

    /**
     * Has a schedule go on with its next moment.
     *
     * @param name which
     * @return how it is doing
     * @throws InvalidRequestException when it does not exist
     */
    ScheduleStatus resume(String name);

    /**
     * Sends a schedule's message now, beside its moments.
     *
     * @param name which
     * @return how it is doing
     * @throws InvalidRequestException when it does not exist
     */
    ScheduleStatus run(String name);
}
