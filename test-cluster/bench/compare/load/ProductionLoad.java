import java.io.FileReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * Runs producers and tailing consumer groups in one process, which stays warm between steps.
 * Arguments: client properties file, topic, record size, producers, groups.
 * Each input line is a step: records per second and seconds.
 * Each output line is its result: records sent and end-to-end p99 in ms.
 */
public class ProductionLoad {
  static final Properties common = new Properties();
  static final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  static String topic;
  static byte[] value;
  static int groups;
  static long[] latencies;
  static int received;

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    try (FileReader file = new FileReader(arguments[0])) { common.load(file); }
    topic = arguments[1];
    value = new byte[Integer.parseInt(arguments[2])];
    new Random(1).nextBytes(value);
    for (int count = Integer.parseInt(arguments[3]); count > 0; count--) producers.add(producer());
    groups = Integer.parseInt(arguments[4]);
    CountDownLatch assigned = new CountDownLatch(groups);
    for (int index = 0; index < groups; index++) {
      // The members and offsets of an earlier process are still in its groups.
      String group = topic + "-" + ProcessHandle.current().pid() + "-" + index;
      new Thread(() -> tail(group, assigned)).start();
    }
    assigned.await();
    for (Scanner input = new Scanner(System.in); input.hasNext(); )
      step(input.nextInt(), Double.parseDouble(input.next()));
    System.exit(0);
  }

  static void step(int rate, double seconds) throws Exception {
    int records = (int) Math.ceil(rate * seconds), sent = 0;
    synchronized (ProductionLoad.class) {
      latencies = new long[records * groups];
      received = 0;
    }
    for (long started = System.nanoTime(); sent < records; sent++) {
      // Latency counts from the time at which a record was due, so a blocked producer hides nothing.
      long due = started + (long) (sent * 1e9 / rate);
      while (System.nanoTime() < due) LockSupport.parkNanos(1_000_000);
      ByteBuffer.wrap(value).putLong(due);
      producers.get(sent % producers.size()).send(new ProducerRecord<>(topic, value), (metadata, error) -> {
        if (error != null) fail(error);
      });
    }
    synchronized (ProductionLoad.class) {
      while (received < sent * groups) ProductionLoad.class.wait(10);
      Arrays.sort(latencies, 0, received);
      System.out.println(sent + " " + latencies[(int) (received * 0.99)] / 1e6);
    }
  }

  static void tail(String group, CountDownLatch assigned) {
    KafkaConsumer<ByteBuffer, ByteBuffer> consumer = consumer(group);
    while (consumer.assignment().isEmpty()) consumer.poll(Duration.ofMillis(100));
    consumer.assignment().forEach(consumer::position);
    assigned.countDown();
    while (true) note(consumer.poll(Duration.ofMillis(100)));
  }

  static synchronized void note(ConsumerRecords<ByteBuffer, ByteBuffer> records) {
    long now = System.nanoTime();
    records.forEach(record -> latencies[received++] = now - record.value().getLong());
  }

  static KafkaProducer<byte[], byte[]> producer() {
    Properties settings = (Properties) common.clone();
    settings.put("acks", "all");
    // With 1 ms, the requests alone saturate a small host at any rate.
    settings.put("linger.ms", "10");
    settings.put("batch.size", "131072");
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  static KafkaConsumer<ByteBuffer, ByteBuffer> consumer(String group) {
    Properties settings = (Properties) common.clone();
    settings.put("group.id", group);
    var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
