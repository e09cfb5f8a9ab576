import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Runs one consumer per argument "NAME BOOTSTRAP subscribe|assign TOPIC LIMIT" until the standard input ends, and prints each record as JSON.
 * An assigned consumer has no reset policy, so it fails if it detects a truncation.
 */
public class Consumers {
  static volatile boolean isStopped;

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      new Exception(thread.getName(), error).printStackTrace();
      System.exit(1);
    });
    for (String argument : arguments) {
      String[] words = argument.split(" ");
      new Thread(() -> consume(words[0], words[1], words[2].equals("subscribe"), words[3], Integer.parseInt(words[4])), argument).start();
    }
    System.in.readAllBytes();
    isStopped = true;
  }

  static void consume(String name, String bootstrap, boolean subscribes, String topic, int left) {
    Map<String, Object> properties = Map.of("bootstrap.servers", bootstrap, "group.id", "java-" + name, "enable.auto.commit", false,
      "isolation.level", "read_committed", "auto.offset.reset", subscribes ? "earliest" : "none", "max.poll.records", 25);
    try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      if (subscribes) {
        consumer.subscribe(List.of(topic));
      } else {
        consumer.assign(consumer.partitionsFor(topic).stream().map(one -> new TopicPartition(topic, one.partition())).toList());
        consumer.seekToBeginning(List.of());
      }
      while (left > 0 && !isStopped) {
        var records = consumer.poll(Duration.ofMillis(300));
        for (var one : records) {
          System.out.println("{\"name\":\"%s\",\"key\":\"%s\",\"value\":\"%s\",\"epoch\":%d}".formatted(name, one.key(), one.value(), one.leaderEpoch().orElse(-1)));
        }
        left -= records.count();
        if (subscribes && !records.isEmpty()) consumer.commitSync();
      }
    }
  }
}
