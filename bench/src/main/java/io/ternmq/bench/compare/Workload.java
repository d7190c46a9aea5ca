package io.ternmq.bench.compare;

import java.util.List;
import java.util.Locale;

/** Options of the load generator. Results are labelled with its name in lower case, with dashes. */
enum Workload {
    SYNC_64_FORCED("--mode sync --threads 64 --size 1024"),
    END_TO_END_FORCED("--mode async --rate 1000 --warmup-rate 4000 --size 1024 --consume true"),
    BATCH_32_FORCED("--mode batch-async --batch 32 --inflight 1000 --size 100"),
    BACKLOG("--mode async --inflight 1000 --size 1024 --backlog 300000"),
    WORK("--mode async --inflight 1000 --size 1024 --consume true --unhandled 10000"),
    PACED_WORK("--mode async --rate 500 --warmup-rate 1000 --size 1024 --consume true"),
    JOBS("--mode sync --threads 16 --size 200 --consume true --consume-threads 16 --unhandled 10000"),
    PACED_JOBS("--mode sync --threads 4 --rate 100 --warmup-rate 500 --size 200 --consume true --consume-threads 16");

    private final String arguments;

    Workload(String arguments) {
        this.arguments = arguments;
    }

    List<String> arguments() {
        return List.of(arguments.split(" ", -1));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
