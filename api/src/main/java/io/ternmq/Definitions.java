package io.ternmq;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The topics, groups and schedules that an owner needs, from code and from files in the format of {@code tern apply}. A
 * later part overrides the fields that it has of an earlier entry with the same name. Immutable and thread-safe. Nothing is
 * read or checked before {@link Admin#declare}, {@link Admin#plan} or {@link Admin#apply(Definitions)}.
 *
 * <pre>{@code
 * Definitions.EMPTY
 *         .topic("orders", 6, Map.of("retention.time", "30d"))
 *         .group("billing", "orders")
 *         .schedule(Schedule.every("tick", Duration.ofMinutes(5), Message.to("orders").body("tick")))
 * }</pre>
 */
public final class Definitions {

    /** No entries, and no owner. */
    public static final Definitions EMPTY = new Definitions(List.of(), false);

    private final List<Part> parts;
    private final boolean prunes;

    private Definitions(List<Part> parts, boolean prunes) {
        this.parts = parts;
        this.prunes = prunes;
    }

    /** What one of the methods of {@link Definitions} has added. */
    public sealed interface Part {

        /**
         * See {@link Definitions#owner}.
         *
         * @param name the owner
         * @param takeOver the other owners whose entries become its own
         */
        record Owner(String name, List<String> takeOver) implements Part {}

        /**
         * See {@link Definitions#topic(String, int, Map)}.
         *
         * @param name the topic name
         * @param totalPartitions the partitions of all shards together
         * @param attributes the attributes to set
         */
        record Topic(String name, int totalPartitions, Map<String, String> attributes) implements Part {}

        /**
         * See {@link Definitions#group}.
         *
         * @param name the group name
         * @param topics the topics that it is declared for
         */
        record Group(String name, List<String> topics) implements Part {}

        /**
         * See {@link Definitions#schedule}.
         *
         * @param schedule the schedule
         */
        record Recurring(Schedule schedule) implements Part {}

        /**
         * See {@link Definitions#file}.
         *
         * @param path the file or directory
         */
        record File(Path path) implements Part {}

        /**
         * See {@link Definitions#text}.
         *
         * @param name names the text in errors
         * @param content YAML or JSON
         * @param variables finds the values of references
         */
        record Text(String name, String content, Function<String, Optional<String>> variables) implements Part {}
    }

    private Definitions with(Part part) {
        return and(new Definitions(List.of(part), false));
    }

    /**
     * Names the owner. Each entry that is applied remembers it, and no other owner's definitions may then name the entry.
     *
     * @param name 1 to 100 characters, without a slash; the same as in any file that names one
     * @param takeOver the other owners whose entries these definitions may name, and thereby take over
     * @return a modified copy
     */
    public Definitions owner(String name, String... takeOver) {
        return with(new Part.Owner(name, List.of(takeOver)));
    }

    /**
     * Adds a topic.
     *
     * @param name the topic name
     * @param totalPartitions as for {@link Admin#putTopicWithTotal}
     * @return a modified copy
     */
    public Definitions topic(String name, int totalPartitions) {
        return topic(name, totalPartitions, Map.of());
    }

    /**
     * Adds a topic with attributes.
     *
     * @param name the topic name
     * @param totalPartitions as for {@link Admin#putTopicWithTotal}
     * @param attributes such as {@code retention.time}; an empty value removes one
     * @return a modified copy
     */
    public Definitions topic(String name, int totalPartitions, Map<String, String> attributes) {
        return with(new Part.Topic(name, totalPartitions, Map.copyOf(attributes)));
    }

    /**
     * Adds a consumer group.
     *
     * @param name the group name
     * @param topics those that keep every message for the group, even before its first consumer starts; at most 100
     * @return a modified copy
     */
    public Definitions group(String name, String... topics) {
        return with(new Part.Group(name, List.of(topics)));
    }

    /**
     * Adds a schedule.
     *
     * @param schedule as for {@link Schedules#put}
     * @return a modified copy
     */
    public Definitions schedule(Schedule schedule) {
        return with(new Part.Recurring(schedule));
    }

    /**
     * Adds a file in YAML or JSON, whose references name environment variables. Needs {@code org.yaml:snakeyaml}.
     *
     * @param path a file of at most 4 MiB, or a directory, whose files are added in the order of their names
     * @return a modified copy
     */
    public Definitions file(Path path) {
        return with(new Part.File(path));
    }

    /**
     * Adds the text of a file, such as a resource's. Needs {@code org.yaml:snakeyaml}.
     *
     * @param name names the text in errors
     * @param content YAML or JSON; the paths of its references begin at the working directory
     * @param variables returns the value for a reference to a variable; called on the thread that applies the definitions
     * @return a modified copy
     */
    public Definitions text(String name, String content, Function<String, Optional<String>> variables) {
        return with(new Part.Text(name, content, variables));
    }

    /**
     * Adds other definitions.
     *
     * @param later these override the present ones
     * @return a modified copy, which prunes if either does
     */
    public Definitions and(Definitions later) {
        return new Definitions(
                Stream.concat(parts.stream(), later.parts.stream()).toList(), prunes || later.prunes);
    }

    /**
     * Makes {@link Admin#apply(Definitions)} delete the owner's entries that these definitions lack, and reset the
     * settings that their entries leave out. {@link Admin#declare} rejects such definitions.
     *
     * @return a modified copy
     */
    public Definitions pruning() {
        return new Definitions(parts, true);
    }

    /**
     * Returns what was added.
     *
     * @return an immutable list, in order
     */
    public List<Part> parts() {
        return parts;
    }

    /**
     * Returns whether {@link #pruning} was called.
     *
     * @return true if so
     */
    public boolean prunes() {
        return prunes;
    }
}
