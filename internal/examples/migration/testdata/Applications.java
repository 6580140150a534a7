// Kafka Streams applications and plain producers, for TestDeepKafkaStreams. Each line of the input is a command. Its
// answer is some lines, and then "ok" or "error: ...".

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;
import org.apache.kafka.streams.state.Stores;

public class Applications {
    // Has "TOPIC PARTITION OFFSET KEY VALUE" for each acknowledged record. A tombstone has no value.
    static final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

    final String bootstrap;
    final PrintStream out = new PrintStream(new BufferedOutputStream(System.out), false);
    final Map<String, KafkaStreams> applications = new HashMap<>();
    final Map<String, Future<?>> feeds = new HashMap<>();
    final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    final Witness allReplicas, leaderOnly;

    Applications(String bootstrap) {
        this.bootstrap = bootstrap;
        allReplicas = producer("all");
        leaderOnly = producer("1");
    }

    public static void main(String[] args) throws IOException {
        var all = new Applications(args[0]);
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; all.out.flush()) {
            try {
                all.run(line.split(" "));
                all.out.println("ok");
            } catch (Exception e) {
                all.out.println("error: " + e.toString().replace('\n', ' '));
            }
        }
        System.exit(0);
    }

    void run(String[] a) throws Exception {
        switch (a[0]) {
            case "start" -> { // NAME GUARANTEE DIRECTORY
                startApplication(a[1], a[2], a[3]);
                startFeed(a[1]);
            }
            case "stop" -> { // NAME; does not wait
                feeds.get(a[1]).cancel(false);
                applications.get(a[1]).close(Duration.ZERO);
            }
            case "state" -> out.println(applications.get(a[1]).state());
            case "acknowledged" -> { // since the last such command
                for (String line; (line = acknowledged.poll()) != null; ) {
                    out.println(line);
                }
            }
            default -> throw new IllegalArgumentException(a[0]);
        }
    }

    // Counts the words of NAME-input, and deletes a word at its third time. It writes to NAME-counts-repartition,
    // NAME-counts-changelog and NAME-output.
    void startApplication(String name, String guarantee, String directory) {
        var builder = new StreamsBuilder();
        builder.stream(name + "-input", Consumed.with(Serdes.String(), Serdes.String()))
            .groupBy((key, word) -> word, Grouped.with("counts", Serdes.String(), Serdes.String()))
            .aggregate(() -> "", (word, same, count) -> count.length() == 2 ? null : count + "I",
                Materialized.<String, String>as(Stores.inMemoryKeyValueStore("counts"))
                    .withKeySerde(Serdes.String()).withValueSerde(Serdes.String()).withCachingDisabled()
                    .withLoggingEnabled(Map.of("segment.ms", "10000", "min.cleanable.dirty.ratio", "0.01")))
            .toStream().to(name + "-output", Produced.with(Serdes.String(), Serdes.String()));

        var configs = new Properties();
        configs.putAll(Map.of(
            "application.id", name, "bootstrap.servers", bootstrap, "processing.guarantee", guarantee, "state.dir", directory,
            "replication.factor", 2, "commit.interval.ms", 2000, "repartition.purge.interval.ms", 2000));
        // Many applications share few cores.
        configs.putAll(Map.of("poll.ms", 500, "consumer.fetch.max.wait.ms", 2000, "producer.transaction.timeout.ms", 60_000, "enable.metrics.push", false));

        var streams = new KafkaStreams(builder.build(), configs, new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> configs) {
                return new Witness(configs);
            }
        });
        streams.setUncaughtExceptionHandler(e -> StreamThreadExceptionResponse.REPLACE_THREAD);
        streams.start();
        applications.put(name, streams);
    }

    // Writes to NAME-input, NAME-events, NAME-metrics and NAME-table each second. A deleted key of the table is never used again.
    void startFeed(String name) {
        int[] ticks = {0};
        feeds.put(name, clock.scheduleWithFixedDelay(() -> {
            int n = ticks[0]++;
            leaderOnly.send(record(name + "-input", n % 2, "line" + n, "word" + n / 5));
            allReplicas.send(record(name + "-events", 0, "event" + n, "happened"));
            leaderOnly.send(record(name + "-metrics", 0, "metric" + n, "measured"));
            allReplicas.send(record(name + "-table", 0, "row" + n, "present"));
            if (n >= 10 && n % 2 == 0) {
                allReplicas.send(record(name + "-table", 0, "row" + (n - 10), null));
            }
        }, 0, 1, TimeUnit.SECONDS));
    }

    static ProducerRecord<byte[], byte[]> record(String topic, int partition, String key, String value) {
        return new ProducerRecord<>(topic, partition, key.getBytes(StandardCharsets.UTF_8), value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    Witness producer(String acks) {
        return new Witness(Map.of(
            "bootstrap.servers", bootstrap, "acks", acks, "enable.idempotence", acks.equals("all"), "linger.ms", 200,
            "max.block.ms", 600_000, "delivery.timeout.ms", 600_000, "max.in.flight.requests.per.connection", 1, "enable.metrics.push", false));
    }

    // A producer that notes its acknowledgements. Those of a transaction count once its commit has succeeded.
    static class Witness extends KafkaProducer<byte[], byte[]> {
        final Queue<String> notes;

        Witness(Map<String, Object> configs) {
            super(configs, new ByteArraySerializer(), new ByteArraySerializer());
            notes = configs.get("transactional.id") == null ? acknowledged : new ConcurrentLinkedQueue<>();
        }

        @Override
        public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            return super.send(record, (at, failure) -> {
                if (failure == null && at.hasOffset()) {
                    notes.add(at.topic() + " " + at.partition() + " " + at.offset() + " " + text(record.key()) + " " + text(record.value()));
                }
                if (callback != null) {
                    callback.onCompletion(at, failure);
                }
            });
        }

        @Override
        public void beginTransaction() {
            super.beginTransaction();
            notes.clear();
        }

        @Override
        public void commitTransaction() {
            super.commitTransaction();
            acknowledged.addAll(notes);
        }

        static String text(byte[] field) {
            return field == null ? "" : new String(field, StandardCharsets.UTF_8);
        }
    }
}
