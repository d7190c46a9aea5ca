package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.text.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a group's pause. It is stored as disabled consumption, with its end in an attribute if it has one. A
 * pause ends by the clock alone, so nothing has to be written then, and a restart cannot prolong it.
 */
public final class GroupPause {
    /** The attribute with the end of a pause, in epoch milliseconds. */
    public static final String UNTIL_MS = "paused.until-ms";

    /** The longest pause that ends by itself. */
    public static final Duration DURATION_MAX = Duration.ofDays(365);

    public static final GroupAdmin.Change RESUME = new GroupAdmin.Change(true, null, null, null, null, null);

    private static final Pattern TIME = Pattern.compile("\\d{1,15}");

    private GroupPause() {}

    /** @param durationMs null for a pause without an end */
    public static GroupAdmin.Change begin(@Nullable Long durationMs, long nowMs) {
        if (durationMs != null && (durationMs < 1 || durationMs > DURATION_MAX.toMillis())) {
            throw AdminException.invalid("duration: " + durationMs + " ms (expected: 1 ms to "
                    + DurationText.format(DURATION_MAX.toMillis()) + ")");
        }
        Map<String, String> end = durationMs == null ? null : Map.of(UNTIL_MS, Long.toString(nowMs + durationMs));
        return new GroupAdmin.Change(false, null, null, null, null, end);
    }

    /** Returns the attributes that a change sets. One that pauses or resumes also replaces the end of a pause. */
    public static Map<String, String> attributes(GroupAdmin.Change change) {
        Map<String, String> attributes = new HashMap<>(Objects.requireNonNullElse(change.attributes(), Map.of()));
        if (Boolean.TRUE.equals(change.consumeEnabled())) {
            attributes.put(UNTIL_MS, "");
        } else if (change.consumeEnabled() != null) {
            attributes.putIfAbsent(UNTIL_MS, "");
        }
        return attributes;
    }

    /** Returns whether a group with these stored settings is paused. */
    public static boolean isActive(boolean consumeEnabled, Map<String, String> attributes, long nowMs) {
        if (consumeEnabled) {
            return false;
        }
        String untilMs = attributes.get(UNTIL_MS);
        return untilMs == null || nowMs < Long.parseLong(untilMs);
    }

    /** Returns the attributes to show, which do not have the end of a pause that is over. */
    public static Map<String, String> shown(boolean isPaused, Map<String, String> attributes) {
        if (isPaused || !attributes.containsKey(UNTIL_MS)) {
            return attributes;
        }
        Map<String, String> others = new HashMap<>(attributes);
        others.remove(UNTIL_MS);
        return Map.copyOf(others);
    }

    /** Returns null if the group is not paused, or paused without an end. */
    public static @Nullable Instant until(GroupView group) {
        String untilMs = group.attributes().get(UNTIL_MS);
        return untilMs == null ? null : Instant.ofEpochMilli(Long.parseLong(untilMs));
    }

    /** Returns why a value of {@link #UNTIL_MS} is invalid, or null. */
    public static @Nullable String problem(String value) {
        return TIME.matcher(value).matches() ? null : UNTIL_MS + ": " + value + " (expected: milliseconds since 1970)";
    }
}
