import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.*;

/**
 * Writes to all partitions of a topic with acks=all, and answers one command per line. Arguments:
 * the brokers, the topic, its number of partitions, and the timeout of a command in ms.
 */
public class KafkaLoad {
  record Position(int partition, long offset) {}

  static final short REPLICAS = 3;
  static final int PRODUCERS = 2;
  static final Map<Position, Long> acknowledged = new ConcurrentHashMap<>();
  /** The newest acknowledged value of each partition. */
  static final Map<Integer, Long> newest = new ConcurrentHashMap<>();
  /** Positions that were acknowledged for two records. */
  static final AtomicLong overwritten = new AtomicLong();
  static final AtomicLong lastValue = new AtomicLong();
  static Map<String, Object> settings;
  static Admin admin;
  static String topic;
  static int partitions;
  static long patienceMs;

  public static void main(String[] args) throws Exception {
    settings = Map.of("bootstrap.servers", args[0], "enable.metrics.push", false, "metadata.max.age.ms", 10_000);
    topic = args[1];
    partitions = Integer.parseInt(args[2]);
    patienceMs = Long.parseLong(args[3]);
    admin = Admin.create(settings);
    create(topic, partitions);
    untilInSync();
    for (int index = 0; index < PRODUCERS; index++) {
      int first = index;
      Thread thread = new Thread(() -> produce(first));
      thread.setDaemon(true);
      thread.start();
    }
    System.out.println("ready");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) System.out.println(execute(line.split(" ")));
  }

  static Object execute(String[] words) throws Exception {
    switch (words[0]) {
      case "progress" -> untilProgress();
      case "in-sync" -> untilInSync();
      case "add-user" -> addUser(words[1]);
      case "read-back" -> { return readBack(); }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return "ok";
  }

  static void produce(int firstPartition) {
    Map<String, Object> own = new HashMap<>(settings);
    own.putAll(Map.of("acks", "all", "linger.ms", 50, "batch.size", 1024));
    try (Producer<Long, Long> producer = new KafkaProducer<>(own, new LongSerializer(), new LongSerializer())) {
      for (;;) {
        for (int partition = firstPartition; partition < partitions; partition += PRODUCERS) {
          long value = lastValue.incrementAndGet();
          producer.send(new ProducerRecord<>(topic, partition, null, value), (result, error) -> {
            if (error == null) acknowledge(new Position(result.partition(), result.offset()), value);
          });
        }
        producer.flush();
        Thread.sleep(500);
      }
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  static void acknowledge(Position position, long value) {
    if (acknowledged.put(position, value) != null) overwritten.incrementAndGet();
    newest.merge(position.partition(), value, Math::max);
  }

  /** Creates a topic, which needs ZooKeeper, and waits for a new record in each partition. */
  static void untilProgress() throws Exception {
    create("probe-" + UUID.randomUUID(), 3);
    long sent = lastValue.get();
    until("all partitions take records", () -> newest.values().stream().filter(value -> value > sent).count() == partitions);
  }

  static void create(String name, int count) throws Exception {
    until(name + " is created", () -> {
      try {
        admin.createTopics(List.of(new NewTopic(name, count, REPLICAS))).all().get();
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof TopicExistsException)) throw error;
      }
      return true;
    });
    until(name + " has leaders", () -> describe(name).partitions().stream().filter(each -> each.leader() != null).count() == count);
  }

  static void untilInSync() throws Exception {
    until("all replicas are in sync", () -> describe(topic).partitions().stream().filter(each -> each.isr().size() == REPLICAS).count() == partitions);
  }

  static TopicDescription describe(String name) throws Exception {
    return admin.describeTopics(List.of(name)).allTopicNames().get().get(name);
  }

  /** Kafka stores the credentials of SCRAM in a znode that only brokers may read. */
  static void addUser(String name) throws Exception {
    ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, info, "secret"))).all().get();
  }

  /** Returns the number of acknowledged records, and of those that are not at their offsets. */
  static String readBack() throws Exception {
    Map<Position, Long> missing = new HashMap<>(acknowledged);
    int count = missing.size();
    List<TopicPartition> all = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) all.add(new TopicPartition(topic, partition));
    try (Consumer<Long, Long> consumer = new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all, Duration.ofMillis(patienceMs));
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofSeconds(1))) {
          missing.remove(new Position(record.partition(), record.offset()), record.value());
        }
      }
    }
    return count + " " + (missing.size() + overwritten.get());
  }

  static void until(String what, Callable<Boolean> condition) throws Exception {
    Exception last = null;
    for (long end = System.nanoTime() + patienceMs * 1_000_000; System.nanoTime() < end; Thread.sleep(250)) {
      try {
        if (condition.call()) return;
      } catch (ExecutionException error) {
        last = error;
      }
    }
    System.out.println("error never within " + patienceMs + " ms: " + what + "; last failure: " + last);
    System.exit(1);
  }
}
