// Judge asks Apache Kafka for its verdicts: java Judge.java SECRETS BOOTSTRAP QUESTIONS.json ANSWERS.json
package com.example;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.nio.file.*;
import java.security.*;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.oauthbearer.JwtRetriever;
import org.apache.kafka.storage.internals.log.LogConfig;

public class Judge {
    // A question is of the kind login, value (of a client's config) or topic.
    public record Question(String kind, Map<String, String> configs, int seconds) {}

    // The verdict is works, refused, or no-login for a client that was created.
    public record Answer(String verdict, String reason) {}

    public record Answers(List<List<String>> clientKeys, List<List<String>> topicKeys, List<Answer> answers) {}

    // Retriever stands for a company's own class.
    public static class Retriever implements JwtRetriever {
        public String retrieve() {
            return read("token");
        }
    }

    static Path secrets;

    public static void main(String[] args) throws Exception {
        secrets = Path.of(args[0]);
        writeStores();

        var json = new ObjectMapper();
        var pool = Executors.newFixedThreadPool(16);
        var answers = new ArrayList<Answer>();
        try (Admin root = Admin.create(Map.of("bootstrap.servers", args[1]))) {
            var pending = new ArrayList<Future<Answer>>();
            for (Question q : json.readValue(new File(args[2]), Question[].class)) pending.add(pool.submit(() -> answer(root, q)));
            for (var answer : pending) answers.add(answer.get());
        }
        json.writeValue(new File(args[3]), new Answers(rows(AdminClientConfig.configDef().configKeys()), rows(LogConfig.configKeys()), answers));
        System.exit(0);
    }

    static Answer answer(Admin root, Question q) {
        Thread.currentThread().setContextClassLoader(Judge.class.getClassLoader());
        String failure = "refused";
        Admin client = null;
        try {
            switch (q.kind) {
                case "value" -> AdminClientConfig.configDef().parse(q.configs);
                case "topic" -> root.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(q.configs)), new CreateTopicsOptions().validateOnly(true)).all().get();
                default -> {
                    client = Admin.create(new HashMap<String, Object>(q.configs));
                    failure = "no-login";
                    client.describeCluster(new DescribeClusterOptions().timeoutMs(1000 * q.seconds)).clusterId().get(q.seconds + 2, TimeUnit.SECONDS);
                }
            }
            return new Answer("works", "");
        } catch (Throwable t) {
            while (t.getCause() != null) t = t.getCause();
            return new Answer(failure, t.getClass().getSimpleName() + ": " + t.getMessage());
        } finally {
            if (client != null) client.close(Duration.ZERO);
        }
    }

    // rows returns the name, type, default and valid values of each config that users may set.
    static List<List<String>> rows(Map<String, ConfigDef.ConfigKey> keys) {
        var rows = new ArrayList<List<String>>();
        for (var key : new TreeMap<>(keys).values()) {
            if (key.internalConfig) continue;
            String usual = key.hasDefault() && key.defaultValue != null ? ConfigDef.convertToString(key.defaultValue, key.type) : "null";
            String valid = key.validator == null ? "" : key.validator.toString();
            rows.add(List.of(key.name, key.type.name().toLowerCase(Locale.ROOT), usual, valid.contains("@") ? "" : valid));
        }
        return rows;
    }

    // writeStores converts the PEM files to the formats of Java.
    static void writeStores() throws Exception {
        char[] password = read("password").toCharArray();
        byte[] der = Base64.getMimeDecoder().decode(read("client.key").replaceAll("-----.*-----", ""));
        Key key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der));
        for (var type : Map.of("JKS", ".jks", "PKCS12", ".p12").entrySet()) {
            KeyStore trust = newStore(type.getKey());
            trust.setCertificateEntry("ca", certificate("ca.pem"));
            write(trust, "truststore" + type.getValue(), password);

            for (var file : Map.of("keystore", password, "open", new char[0]).entrySet()) {
                KeyStore own = newStore(type.getKey());
                own.setKeyEntry("link", key, file.getValue(), new Certificate[] {certificate("client.pem")});
                write(own, file.getKey() + type.getValue(), file.getValue());
            }
        }
    }

    static KeyStore newStore(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        return store;
    }

    static void write(KeyStore store, String name, char[] password) throws Exception {
        try (var out = Files.newOutputStream(secrets.resolve(name))) {
            store.store(out, password);
        }
    }

    static Certificate certificate(String name) throws Exception {
        try (var in = Files.newInputStream(secrets.resolve(name))) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    static String read(String name) {
        try {
            return Files.readString(secrets.resolve(name));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
