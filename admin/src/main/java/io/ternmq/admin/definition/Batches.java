package io.ternmq.admin.definition;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Divides entries into admin calls that stay below the protocol's limit of 10,000 values, and below its timeout. */
final class Batches {

    private static final int WEIGHT_MAX = 8_000;

    /** The components of an entry that are not set are values too. */
    private static final int ENTRY_WEIGHT = 16;

    private static final int CHARS_PER_WEIGHT = 128;

    private Batches() {}

    /** @param entryOf returns an item's record */
    static <T> List<List<T>> of(Collection<T> items, int countMax, Function<T, Object> entryOf) {
        List<List<T>> batches = new ArrayList<>();
        int weight = 0;
        for (T item : items) {
            int added = ENTRY_WEIGHT + weight(DefinitionValues.fields(entryOf.apply(item)));
            if (batches.isEmpty()
                    || weight + added > WEIGHT_MAX
                    || batches.getLast().size() == countMax) {
                batches.add(new ArrayList<>());
                weight = 0;
            }
            batches.getLast().add(item);
            weight += added;
        }
        return batches;
    }

    static <T> List<List<T>> of(Collection<T> records) {
        return of(records, Integer.MAX_VALUE, each -> each);
    }

    private static int weight(Object tree) {
        return switch (tree) {
            case String text -> 1 + text.length() / CHARS_PER_WEIGHT;
            case List<?> items -> 1 + items.stream().mapToInt(Batches::weight).sum();
            case Map<?, ?> map ->
                1 + map.size() + map.values().stream().mapToInt(Batches::weight).sum();
            default -> 1;
        };
    }
}
