package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Action;
import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Intent;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.Merges;
import io.ternmq.admin.definition.DefinitionReport.Change;
import io.ternmq.admin.definition.DefinitionReport.FieldChange;
import io.ternmq.admin.definition.DefinitionSection.Completed;
import io.ternmq.admin.problem.LimitKind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes of one kind of entries. Creating it compares and checks them, and changes nothing. */
final class SectionPlan<T> {

    private final DefinitionSection<T> section;
    private final Run run;
    private final Kind kind;
    private final int batchCountMax;
    private final Map<String, Put<T>> puts = new LinkedHashMap<>();
    private final Map<String, Deletion> deletions = new LinkedHashMap<>();

    /** For the entries that exist, and get this run's owner. */
    private final Map<String, Claim> adoptions = new LinkedHashMap<>();

    /**
     * What the plans of one run share.
     *
     * @param unlisted receives what only pruning would change
     */
    record Run(
            AdminAreas admin,
            DefinitionDocument document,
            EntryOwners owners,
            ApplyOptions options,
            List<Change> unlisted,
            List<String> notes) {}

    private record Put<T>(
            String name,
            Completed<T> entry,
            boolean isNew,
            List<FieldChange> fields,
            @Nullable Loss loss) {}

    private record Deletion(String name, @Nullable Loss loss) {}

    /**
     * @param entries null if the document has no such list
     * @param batchCountMax how many entries one call stores in time
     */
    SectionPlan(
            DefinitionSection<T> section,
            Run run,
            @Nullable List<T> entries,
            Function<T, @Nullable String> nameOf,
            int batchCountMax) {
        this.section = section;
        this.run = run;
        this.kind = section.kind();
        this.batchCountMax = batchCountMax;
        Map<String, T> given = DefinitionDocument.byName(
                DefinitionDocument.orEmpty(entries),
                each -> kind.shown(DefinitionDocument.requireName(nameOf.apply(each))));
        given.forEach(this::compare);
        Batches.of(puts.values(), Integer.MAX_VALUE, put -> put.entry.shown()).forEach(this::check);
        List.copyOf(puts.values()).stream().filter(put -> !put.isNew).forEach(this::countLoss);
        String owner = run.document.owner();
        for (String name : section.current().keySet()) {
            if (owner == null || given.containsKey(name) || !owner.equals(run.owners.of(kind, name))) {
                continue;
            }
            if (entries != null && run.options.pruned().contains(kind)) {
                deletions.put(name, new Deletion(name, section.loss(name, null)));
            } else {
                run.unlisted.add(new Change(Action.DELETE, kind.label(), name, List.of(), null));
            }
        }
    }

    private void compare(String name, T entry) {
        T before = section.current().get(name);
        if (before != null && !run.options.updates()) {
            return;
        }
        boolean resets = run.options.reset().contains(kind);
        Completed<T> wanted = complete(name, entry, !resets);
        List<FieldChange> fields = wanted.changesFrom(before);
        if (before == null || !fields.isEmpty()) {
            puts.put(name, new Put<>(name, wanted, before == null, fields, null));
        }
        if (before != null) {
            adopt(name, !fields.isEmpty());
            List<FieldChange> lacking = resets
                    ? List.of()
                    : FieldChange.between(
                            wanted.shown(), complete(name, entry, false).shown());
            if (!lacking.isEmpty()) {
                run.unlisted.add(new Change(Action.UPDATE, kind.label(), name, lacking, null));
            }
        }
    }

    /** A document without an owner may name any entry that it leaves as it is, as an export does. */
    private void adopt(String name, boolean isChanged) {
        String owner = run.document.owner();
        String current = run.owners.of(kind, name);
        if (Objects.equals(owner, current) || (owner == null && !isChanged)) {
            return;
        } else if (current != null
                && !DefinitionDocument.orEmpty(run.document.takeOver()).contains(current)) {
            throw AdminException.invalid(kind.label() + " " + name + ": owned by " + current + " (expected: "
                    + (owner == null
                            ? "'owner: " + current + "' in the document"
                            : "an entry of " + owner + ", or 'takeOver: [" + current + "]' in the document")
                    + ")");
        }
        adoptions.put(name, new Claim(kind, kind.stored(name), current));
    }

    private Completed<T> complete(String name, T entry, boolean keeps) {
        try {
            return section.complete(name, entry, keeps);
        } catch (AdminException rejection) {
            throw naming(name, rejection);
        }
    }

    /** Checks the entries together, and after a rejection one by one, so that the error names its entry. */
    private void check(List<Put<T>> batch) {
        try {
            section.check(batch.stream().map(put -> put.entry.stored()).toList());
        } catch (AdminException rejection) {
            if (batch.size() == 1) {
                throw naming(batch.getFirst().name, rejection);
            } else if (rejection.kind() == AdminException.Kind.INVALID) {
                check(batch.subList(0, batch.size() / 2));
                check(batch.subList(batch.size() / 2, batch.size()));
            }
            throw rejection;
        }
    }

    private AdminException naming(String name, AdminException rejection) {
        String label = kind.label() + " " + name + ": ";
        return rejection.kind() != AdminException.Kind.INVALID
                        || rejection.detail().startsWith(label)
                ? rejection
                : new AdminException(rejection.kind(), rejection.code(), label + rejection.detail());
    }

    private void countLoss(Put<T> put) {
        Loss loss = section.loss(put.name, put.entry.shown());
        if (loss != null && loss.messages() > 0 && run.options.keepsMessages()) {
            puts.remove(put.name);
            run.notes.add(kind.label() + " " + put.name + ": not changed, because that would delete " + loss.text()
                    + "; confirm it with 'tern apply' or 'tern topic set'");
        } else {
            puts.put(put.name, new Put<>(put.name, put.entry, false, put.fields, loss));
        }
    }

    /** Returns the entries after the run, by name. Those that it stores have their new secrets. */
    Map<String, T> remaining() {
        Map<String, T> all = new TreeMap<>(section.current());
        all.keySet().removeAll(deletions.keySet());
        puts.forEach((name, put) -> all.put(name, put.entry.stored()));
        return all;
    }

    List<T> stored() {
        return puts.values().stream().map(put -> put.entry.stored()).toList();
    }

    Set<String> deleted() {
        return deletions.keySet();
    }

    int createdCount() {
        return (int) puts.values().stream().filter(Put::isNew).count();
    }

    /** Throws if the new entries exceed a limit. The deletions come later, and so make no room for them. */
    void requireWithin(LimitKind limit) {
        int count = section.current().size() + createdCount();
        if (createdCount() > 0 && count > limit.max()) {
            throw AdminException.invalid(kind.label() + "s: " + count + " (expected: at most " + limit.max() + ")");
        }
    }

    long messages() {
        return Stream.concat(
                        puts.values().stream().map(Put::loss),
                        deletions.values().stream().map(Deletion::loss))
                .mapToLong(SectionPlan::count)
                .sum();
    }

    private static long count(@Nullable Loss loss) {
        return loss == null ? 0 : loss.messages();
    }

    Stream<Intent> intents() {
        return Stream.of(
                        puts.values().stream()
                                .map(put -> intent(
                                        put.isNew ? Action.CREATE : Action.UPDATE,
                                        put.name,
                                        section.topics(put.entry.shown()))),
                        adoptions.keySet().stream().map(name -> intent(Action.UPDATE, name, List.of())),
                        deletions.keySet().stream().map(name -> intent(Action.DELETE, name, List.of())))
                .flatMap(intents -> intents);
    }

    private Intent intent(Action action, String name, List<String> topics) {
        return new Intent(action, kind, kind.stored(name), topics);
    }

    /** Returns the adoptions of entries that stay as they are. */
    Stream<Change> adoptionChanges() {
        return adoptions.keySet().stream()
                .filter(name -> !puts.containsKey(name))
                .map(name -> new Change(Action.UPDATE, kind.label(), name, withOwner(name, List.of()), null));
    }

    Stream<Change> putChanges() {
        return puts.values().stream().map(this::change);
    }

    Stream<Change> deletionChanges() {
        return deletions.values().stream().map(this::change);
    }

    private Change change(Put<T> put) {
        return new Change(
                put.isNew ? Action.CREATE : Action.UPDATE,
                kind.label(),
                put.name,
                withOwner(put.name, put.fields),
                put.loss == null ? null : put.loss.text());
    }

    private Change change(Deletion deletion) {
        return new Change(
                Action.DELETE,
                kind.label(),
                deletion.name,
                List.of(),
                deletion.loss == null ? null : deletion.loss.text());
    }

    private List<FieldChange> withOwner(String name, List<FieldChange> fields) {
        Claim claim = adoptions.get(name);
        if (claim == null) {
            return fields;
        }
        String from = claim.previous() == null ? null : DefinitionValues.json(claim.previous());
        return Merges.concat(
                fields, List.of(new FieldChange("owner", from, DefinitionValues.json(run.document.owner()))));
    }

    /** Comes before any other change, so that an entry which another run has taken meanwhile stays as it is. */
    void adopt(Consumer<Change> onChange) {
        own(adoptions.values());
        adoptionChanges().forEach(onChange);
    }

    /** @param ownsFirst whether new entries get their owner before they exist, because no call can follow their creation */
    void put(boolean ownsFirst, Consumer<Change> onChange) {
        for (List<Put<T>> batch : Batches.of(puts.values(), batchCountMax, put -> put.entry.shown())) {
            List<Claim> created = batch.stream()
                    .filter(put -> put.isNew && run.document.owner() != null)
                    .map(put -> new Claim(kind, kind.stored(put.name), run.owners.of(kind, put.name)))
                    .toList();
            own(ownsFirst ? created : List.of());
            section.put(batch.stream().map(Put::entry).toList());
            own(ownsFirst ? List.of() : created);
            batch.stream().map(this::change).forEach(onChange);
        }
    }

    private void own(Collection<Claim> claims) {
        Batches.of(claims).forEach(batch -> run.admin.definitions().own(run.document.owner(), batch));
    }

    /**
     * @param spare how many messages may be deleted beyond those of the plan; {@link Long#MAX_VALUE} for any number
     * @return what is left of it
     */
    long delete(long spare, Consumer<Change> onChange) {
        long left = spare;
        for (Deletion deletion : deletions.values()) {
            long planned = count(deletion.loss);
            long lost = section.delete(deletion.name, left == Long.MAX_VALUE ? left : planned + left);
            left -= left == Long.MAX_VALUE ? 0 : Math.clamp(lost - planned, 0, left);
            onChange.accept(change(deletion));
        }
        return left;
    }
}
