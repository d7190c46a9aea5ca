package io.ternmq.runtime.admin;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.engine.Outcomes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Calls the admin interface, and reports its rejections and partial results as the API's exceptions. Thread-safe. */
record AdminCalls(Supplier<ServerAdmin> admins) {

    private static final int PAGE_SIZE = 100;

    <T> T read(Function<ServerAdmin, T> request) {
        return call(request, false, false).orElseThrow();
    }

    <T> T change(Function<ServerAdmin, T> request) {
        return call(request, true, false).orElseThrow();
    }

    /** Like {@link #change}, for several requests: one that is rejected may follow others that took effect. */
    <T> T changeInSteps(Function<ServerAdmin, T> requests) {
        try {
            return change(requests);
        } catch (UnavailableException e) {
            throw Outcomes.partlyDone(e);
        }
    }

    /** Like {@link #read}, but empty if the topic, group or message does not exist. */
    <T> Optional<T> find(Function<ServerAdmin, T> request) {
        return call(request, false, true);
    }

    <T> Optional<T> changeIfFound(Function<ServerAdmin, T> request) {
        return call(request, true, true);
    }

    /** Fetches each page when the stream reaches it. */
    static <T> Stream<T> paged(Function<Page.Request, Page<T>> pages) {
        Iterator<T> items = new Iterator<>() {
            private Iterator<T> page = Collections.emptyIterator();
            private @Nullable String cursor = "";

            @Override
            public boolean hasNext() {
                while (!page.hasNext() && cursor != null) {
                    Page<T> fetched = pages.apply(new Page.Request(cursor, PAGE_SIZE));
                    page = fetched.items().iterator();
                    cursor = fetched.next();
                }
                return page.hasNext();
            }

            @Override
            public T next() {
                var _ = hasNext();
                return page.next();
            }
        };
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(items, Spliterator.ORDERED), false);
    }

    private <T> Optional<T> call(Function<ServerAdmin, T> request, boolean isChange, boolean mayBeMissing) {
        ServerAdmin admin = admins.get();
        Optional<T> result = Optional.empty();
        try {
            result = Optional.of(request.apply(admin));
        } catch (AdminException rejection) {
            if (!mayBeMissing || rejection.kind() != AdminException.Kind.NOT_FOUND) {
                throw translate(rejection, isChange);
            }
        }
        if (!admin.missingShards().isEmpty()) {
            String detail =
                    "shards: " + admin.missingShards() + " have no reachable leader; try again when they have one";
            throw isChange ? new OutcomeUnknownException(detail) : new UnavailableException(detail);
        }
        return result;
    }

    static TernMQException translate(AdminException rejection, boolean isChange) {
        String detail = rejection.detail();
        if (rejection.code().equals(AdminException.PARTLY_DONE)) {
            return new OutcomeUnknownException(detail, rejection);
        }
        return switch (rejection.kind()) {
            case INVALID, FORBIDDEN, NOT_FOUND ->
                rejection.code().equals("unsupported")
                        ? new UnsupportedException(detail, rejection)
                        : new InvalidRequestException(detail, rejection);
            case BUSY -> new BusyException(detail);
            case READ_ONLY -> new UnavailableException(detail, rejection);
            case UNAVAILABLE ->
                isChange ? new OutcomeUnknownException(detail, rejection) : new UnavailableException(detail, rejection);
        };
    }
}
