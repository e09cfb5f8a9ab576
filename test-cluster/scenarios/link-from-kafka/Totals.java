import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/**
 * An exactly-once application for Kafka Streams 2.1 and 4.4, which runs until the standard input ends. It writes two results per input record:
 * a hash of the key's values so far, and a count after a repartition. The results of each key do not depend on timing.
 * Arguments: bootstrap servers, input topic, state directory, processing guarantee.
 */
public class Totals {
  public static void main(String[] arguments) throws Exception {
    String topic = arguments[1];
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> input = builder.stream(topic);
    input.groupByKey().reduce((hash, value) -> String.valueOf((hash + " " + value).hashCode())).toStream().to(topic + "-totals");
    input.groupBy((key, value) -> "digit-" + Integer.parseInt(value) % 10).count().toStream().mapValues(count -> count.toString()).to(topic + "-totals");
    Properties properties = new Properties();
    properties.putAll(Map.of("bootstrap.servers", arguments[0], "application.id", topic + "-app", "state.dir", arguments[2],
      "processing.guarantee", arguments[3], "replication.factor", 3, "cache.max.bytes.buffering", 0, "session.timeout.ms", 10000,
      "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
    KafkaStreams streams = new KafkaStreams(builder.build(), properties);
    streams.setStateListener((state, previous) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    streams.start();
    System.in.readAllBytes();
    streams.close();
  }
}
