package io.ternmq;

import java.util.List;
import java.util.Optional;

/**
 * Manages recurring messages. TernMQ sends one message per fire time of a schedule, even across crashes. An embedded
 * instance sends scheduled messages only while the instance is open.
 */
public interface Schedules {

    /**
     * Creates a schedule or replaces the one with the same name. Intended to be called on every application start. A
     * paused schedule stays paused until {@link #resume}.
     *
     * @param schedule the schedule
     * @return its status
     * @throws InvalidRequestException if the schedule is invalid
     */
    ScheduleStatus put(Schedule schedule);

    /**
     * Lists the schedules.
     *
     * @return their statuses, sorted by name
     */
    List<ScheduleStatus> list();

    /**
     * Looks up a schedule.
     *
     * @param name the schedule name
     * @return its status, or empty if it does not exist
     */
    default Optional<ScheduleStatus> get(String name) {
        return list().stream().filter(one -> one.name().equals(name)).findFirst();
    }

    /**
     * Deletes a schedule. Messages already sent are unaffected.
     *
     * @param name the schedule name
     * @return its last status
     * @throws InvalidRequestException if it does not exist
     */
    ScheduleStatus delete(String name);

    /**
     * Pauses a schedule until it is resumed.
     *
     * @param name the schedule name
     * @return its status
     * @throws InvalidRequestException if it does not exist
     */
    ScheduleStatus pause(String name);

    /**
     * Resumes a schedule at its next fire time.
     *
     * @param name the schedule name
     * @return its status
     * @throws InvalidRequestException if it does not exist
     */
    ScheduleStatus resume(String name);

    /**
     * Sends a schedule's message now, in addition to its regular runs.
     *
     * @param name the schedule name
     * @return its status
     * @throws InvalidRequestException if it does not exist
     */
    ScheduleStatus run(String name);
}
