// Kafka's own producers and consumer, for TestDeepKafkaMigrations. Each line of the input is a command. Its answer is
// some lines, and then "ok" or "error: ...".

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.*;

public class Clients {
    static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    final String bootstrap;
    final PrintStream out = new PrintStream(new BufferedOutputStream(System.out), false);
    final Map<String, KafkaProducer<byte[], byte[]>> producers = new ConcurrentHashMap<>();
    final List<Future<RecordMetadata>> unconfirmed = new ArrayList<>();
    Random random = new Random(0);
    FutureTask<Void> load;
    volatile boolean loading;

    Clients(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    public static void main(String[] args) throws IOException {
        var clients = new Clients(args[0]);
        var in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; clients.out.flush()) {
            try {
                clients.run(line.split(" "));
                clients.out.println("ok");
            } catch (Exception e) {
                clients.out.println("error: " + e.toString().replace('\n', ' '));
            }
        }
        System.exit(0);
    }

    void run(String[] a) throws Exception {
        switch (a[0]) {
            case "seed" -> random = new Random(Long.parseLong(a[1]));
            case "begin" -> producer(a[1]).beginTransaction();
            case "commit" -> producer(a[1]).commitTransaction();
            case "abort" -> producer(a[1]).abortTransaction();
            case "send" -> { // PRODUCER TOPIC PARTITION COUNT KIND
                for (int i = Integer.parseInt(a[4]); i > 0; i--) {
                    unconfirmed.add(producer(a[1]).send(record(random, a[1], a[2], Integer.parseInt(a[3]), a[5])));
                }
            }
            case "confirm" -> confirm(unconfirmed);
            case "load" -> startLoad(Arrays.copyOfRange(a, 1, a.length));
            case "unload" -> {
                loading = false;
                load.get();
            }
            case "read" -> read(a[1], Integer.parseInt(a[2]));
            default -> throw new IllegalArgumentException(a[0]);
        }
    }

    // A name is a codec, "loose" for a producer that is not idempotent, or "tx-CODEC" for a transactional one.
    KafkaProducer<byte[], byte[]> producer(String name) {
        return producers.computeIfAbsent(name, unused -> {
            var configs = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", bootstrap, "acks", "all", "enable.idempotence", !name.equals("loose"),
                "compression.type", name.equals("loose") ? "none" : name.replace("tx-", ""),
                "max.block.ms", 300_000, "delivery.timeout.ms", 300_000, "metadata.max.idle.ms", 10_000,
                "retry.backoff.max.ms", 300, "reconnect.backoff.max.ms", 300, "enable.metrics.push", false));
            // Otherwise a new partition can reject the first batch, accept the second, and then reject the first for ever.
            configs.put("max.in.flight.requests.per.connection", 1);
            if (name.startsWith("tx-")) {
                configs.putAll(Map.of("transactional.id", name, "transaction.timeout.ms", 900_000));
            }
            var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer());
            if (name.startsWith("tx-")) {
                producer.initTransactions();
            }
            return producer;
        });
    }

    // A kind is "any"; "keyed" for a compacted topic; "old" for two hours ago; "tiny"; "put:KEY" or "delete:KEY".
    static ProducerRecord<byte[], byte[]> record(Random random, String producer, String topic, int partition, String kind) {
        if (kind.equals("tiny")) {
            return new ProducerRecord<>(topic, partition, null, null);
        }
        if (kind.contains(":")) {
            return new ProducerRecord<>(topic, partition, bytes(kind.split(":")[1]), kind.startsWith("put") ? bytes("value") : null);
        }

        long time = System.currentTimeMillis() - (kind.equals("old") ? 7_200_000 : kind.equals("any") ? random.nextInt(60_000) : 0);
        byte[] key = kind.equals("keyed") ? bytes("key-" + random.nextInt(20)) : field(random, 10);
        var record = new ProducerRecord<>(topic, partition, time, key, field(random, random.nextInt(300) == 0 ? 100_000 : 200));
        record.headers().add("producer", bytes(producer));
        for (int i = random.nextInt(3); i > 0; i--) {
            record.headers().add(random.nextBoolean() ? "" : "gr\u00f6\u00dfe", field(random, 10));
        }
        return record;
    }

    static byte[] field(Random random, int longest) {
        int kind = random.nextInt(10);
        if (kind == 0) {
            return null;
        }
        byte[] field = new byte[kind == 1 ? 0 : random.nextInt(longest)];
        random.nextBytes(field);
        return field;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void confirm(List<Future<RecordMetadata>> futures) throws Exception {
        for (var future : futures) {
            future.get();
        }
        futures.clear();
    }

    // Each target is PRODUCER,TOPIC,PARTITION,KIND, where the producer * is that of any codec.
    void startLoad(String[] targets) {
        var own = new Random(random.nextLong());
        loading = true;
        load = new FutureTask<>(() -> {
            var futures = new ArrayList<Future<RecordMetadata>>();
            while (loading) {
                String[] t = targets[own.nextInt(targets.length)].split(",");
                String name = t[0].equals("*") ? CODECS.get(own.nextInt(CODECS.size())) : t[0];
                for (int i = own.nextInt(20); i >= 0; i--) {
                    futures.add(producer(name).send(record(own, name, t[1], Integer.parseInt(t[2]), t[3])));
                }
                Thread.sleep(50);
            }
            confirm(futures);
            return null;
        });
        new Thread(load).start();
    }

    // Prints "PARTITION OFFSET TYPE TIMESTAMP KEY VALUE HEADERS..." for all committed records of a topic.
    void read(String topic, int count) {
        Map<String, Object> configs = Map.of(
            "bootstrap.servers", bootstrap, "isolation.level", "read_committed", "fetch.max.wait.ms", 10,
            "auto.offset.reset", "none", "default.api.timeout.ms", 300_000, "enable.metrics.push", false);
        try (var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var partitions = new ArrayList<TopicPartition>();
            for (int p = 0; p < count; p++) {
                partitions.add(new TopicPartition(topic, p));
            }
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
                for (var r : consumer.poll(Duration.ofMillis(50))) {
                    out.print(r.partition() + " " + r.offset() + " " + r.timestampType().id + " " + r.timestamp() + " " + text(r.key()) + " " + text(r.value()));
                    for (Header h : r.headers()) {
                        out.print(" " + text(bytes(h.key())) + text(h.value()));
                    }
                    out.println();
                }
            }
        }
    }

    static String text(byte[] field) {
        return field == null ? "null" : "[" + Base64.getEncoder().encodeToString(field) + "]";
    }
}
