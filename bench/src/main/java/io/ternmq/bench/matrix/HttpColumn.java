package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** HTTP and REST. Sends go in batches, except keyed jobs, and threads take messages and acknowledge each. */
record HttpColumn(String address, JavaColumn java) implements Column {
    @Override
    public Set<Row> rows() {
        return EnumSet.complementOf(EnumSet.of(Row.TRANSACTIONAL, Row.RESTORE));
    }

    @Override
    public Set<Listing> listings() {
        return EnumSet.allOf(Listing.class);
    }

    @Override
    public void create(Sample sample) {
        java.create(sample);
    }

    @Override
    public void send(Sample sample) throws Exception {
        if (sample.delayMs() > 0) { // a batch takes no delays
            sample.inParallel(number -> call(sample, number));
            return;
        }
        for (int from = sample.from(); from < sample.to(); from += sample.window()) {
            var messages = new StringJoiner(",", "{\"messages\":[", "]}");
            for (int number = from; number < Math.min(sample.to(), from + sample.window()); number++) {
                messages.add("{\"body\":\"" + sample.text(number) + "\"" + fields(sample, number) + "}");
            }
            request("POST", messages(sample) + "/batch", messages.toString());
        }
    }

    private static String fields(Sample sample, int number) {
        return switch (sample.row()) {
            case ORDERED -> ",\"orderingKey\":\"" + sample.key(number) + "\"";
            case FAIR -> ",\"properties\":{\"" + Sample.TENANT + "\":\"" + sample.key(number) + "\"}";
            case FILTERED -> ",\"tag\":\"" + sample.tag(number) + "\"";
            case COMPACTED, SEARCH -> ",\"key\":\"" + sample.key(number) + "\"";
            default -> "";
        };
    }

    @Override
    public void fill(Sample sample) throws Exception {
        java.send(sample);
    }

    @Override
    public void call(Sample sample, int number) throws IOException {
        String delay = sample.delayMs() > 0 ? "?delay=" + sample.delayMs() + "ms" : "";
        if (sample.row() == Row.KEYED) {
            request(
                    "POST",
                    "/topics/" + sample.topic() + "/keyed-jobs" + delay + "&job=" + sample.key(number),
                    sample.text(number));
        } else {
            request("POST", messages(sample) + delay, sample.text(number));
        }
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws Exception {
        String take = "/groups/" + sample.topic() + "/take?count=32&wait=10ms&topic=" + sample.topic()
                + (sample.row() == Row.FILTERED ? "&tag=" + Sample.WANTED_TAG : "");
        Sample.onThreads(thread -> {
            while (!deliveries.isOver()) {
                JsonFields taken = request("POST", take, "");
                List<byte[]> bodies = taken.bodies();
                for (int i = 0; i < bodies.size(); i++) {
                    String outcome = deliveries.handle(bodies.get(i)) ? "/acknowledge" : "/give-back?reason=" + ERROR;
                    request("POST", "/leases/" + taken.all("lease").get(i) + outcome, "");
                }
            }
        });
        return () -> {};
    }

    @Override
    public void list(Listing listing, Sample sample, int number, Deliveries deliveries) throws IOException {
        String path = switch (listing) {
            case REPLAY -> messages(sample) + "?order=oldest&limit=1000";
            case EXPORT -> messages(sample) + "/export?max=" + sample.count();
            case NEWEST -> messages(sample) + "?limit=" + PAGE;
            case WITH_KEY -> messages(sample) + "?key=" + sample.key(number);
            case WITH_TEXT -> messages(sample) + "?text=" + sample.text(number);
            case NEXT_DELAYED -> "/timed-messages?limit=" + PAGE + "&topic=" + sample.topic();
            case DELAYED -> "/timed-messages/all?limit=1000&topic=" + sample.topic();
            case DEAD_LETTERS -> "/dead-letters/messages?limit=1000&group=" + sample.topic();
        };
        for (String cursor = ""; cursor != null; ) {
            JsonFields page = request("GET", path + cursor, null);
            page.bodies().forEach(deliveries::add);
            boolean isLast = listing == Listing.NEWEST || page.all("next").isEmpty();
            cursor = isLast
                    ? null
                    : "&cursor=" + URLEncoder.encode(page.all("next").get(0), UTF_8);
        }
    }

    @Override
    public long countByError(Sample sample) throws IOException, InterruptedException {
        return Long.parseLong(request("GET", "/dead-letters/plan?group=" + sample.topic(), null)
                .all("count")
                .get(1));
    }

    @Override
    public void redrive(Sample sample) throws IOException, InterruptedException {
        JsonFields job = request(
                "POST", "/groups/" + sample.topic() + "/dead-letters/retry?error=" + ERROR, "{\"perSecond\":1000000}");
        while (job.all("state").get(0).equalsIgnoreCase("running")) {
            Thread.sleep(2); // a job announces no end
            job = request("GET", "/jobs/" + job.all("id").get(0), null);
        }
    }

    @Override
    public void backUp() throws IOException, InterruptedException {
        JsonFields status = request("POST", "/backups", "");
        while (!status.all("running").isEmpty()) {
            Thread.sleep(2); // a backup announces no end
            status = request("GET", "/backups/status", null);
        }
    }

    private static String messages(Sample sample) {
        return "/topics/" + sample.topic() + "/messages";
    }

    private JsonFields request(String method, String path, @Nullable String body) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://" + address + "/api/v1" + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Accept", "*/*");
        if (body != null) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(UTF_8));
        }
        if (connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST) {
            throw new IOException(
                    path + ": " + new String(connection.getErrorStream().readAllBytes(), UTF_8));
        }
        try (InputStream response = connection.getInputStream()) {
            return new JsonFields(response.readAllBytes());
        }
    }
}
