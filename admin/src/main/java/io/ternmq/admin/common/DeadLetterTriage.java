package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Cause;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.DeadLetterAdmin.Span;
import io.ternmq.admin.DeadLetterAdmin.Step;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The plan for resolving many dead letters: which ones are unresolved and selected, and where they end. Carrying it out
 * touches none that has arrived since.
 *
 * @param causes the most frequent first
 */
public record DeadLetterTriage(String group, Selection selection, List<Span> spans, List<Cause> causes) {
    private static final Pattern BOUND = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /**
     * @param intended null to only count
     * @param bounds the {@link #bounds} of an earlier plan; null for all dead letters that exist now
     * @param progress gets the number counted so far
     */
    public static DeadLetterTriage plan(
            DeadLetterAdmin admin,
            String group,
            @Nullable Resolution intended,
            Selection selection,
            @Nullable String bounds,
            LongConsumer progress) {
        var errors = new DeadLetterErrors();
        List<Span> spans = bounds == null ? List.of() : parseBounds(bounds);
        do {
            DeadLetterAdmin.Counts counts = admin.count(group, intended, selection, spans);
            counts.causes().forEach(errors::add);
            spans = counts.spans();
            progress.accept(count(spans));
        } while (!areFinished(spans));
        return new DeadLetterTriage(group, selection, spans, errors.causes());
    }

    /** Lists dead letters, also while a shard's leader runs version 0.5, if that has all the conditions. */
    public static Page<DeadLetter> list(
            DeadLetterAdmin admin,
            @Nullable String group,
            Selection selection,
            boolean newestFirst,
            Page.Request page,
            int bodyBytesMax) {
        if (!selection.equals(Selection.of(selection.filter()))) {
            return admin.select(group, selection, newestFirst, page, bodyBytesMax);
        }
        return group == null
                ? admin.search(null, selection.filter(), page)
                : admin.list(group, newestFirst, selection.filter(), page, bodyBytesMax);
    }

    private static boolean areFinished(List<Span> spans) {
        return spans.stream().allMatch(Span::isFinished);
    }

    public static long count(List<Span> spans) {
        return spans.stream().mapToLong(Span::count).sum();
    }

    public long count() {
        return count(spans);
    }

    /** Returns the ends of the spans as a text, with which a later request stays within them. */
    public static String bounds(List<Span> spans) {
        return spans.stream().map(span -> span.end() + "-" + span.lastMs()).collect(Collectors.joining("."));
    }

    public static List<Span> parseBounds(String text) {
        List<Span> spans = new ArrayList<>();
        for (String part : text.split("\\.", -1)) {
            Matcher bound = BOUND.matcher(part);
            if (!bound.matches()) {
                throw AdminException.invalid("plan: '" + text + "' (expected: the value that a dry run has returned)");
            }
            spans.add(new Span(0, Long.parseLong(bound.group(1)), Long.parseLong(bound.group(2)), 0));
        }
        return spans;
    }

    /**
     * Carries out the plan on this thread.
     *
     * @param stepCountMax 1 to {@link DeadLetterAdmin#STEP_MAX}
     * @param onStep may block, to limit the rate
     */
    public void run(DeadLetterAdmin admin, Resolution resolution, int stepCountMax, Consumer<Step> onStep) {
        List<Span> left = spans.stream()
                .map(span -> span.count() == 0 ? Span.EMPTY : span.restarted())
                .toList();
        while (!areFinished(left)) {
            Step step = admin.resolve(group, resolution, selection, left, stepCountMax);
            onStep.accept(step);
            left = step.spans();
        }
    }

    /** Carries out the plan in the background. */
    public JobAdmin.Job start(DeadLetterAdmin admin, Resolution resolution, int perSecond) {
        return admin.startResolve(
                group, resolution, selection, spans, new DeadLetterAdmin.Redrive(null, perSecond, null));
    }
}
