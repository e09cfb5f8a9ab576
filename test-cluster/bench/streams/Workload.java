// `Workload (WORKLOAD BOOTSTRAP APPLICATION STATE_DIR RECORDS)…`: the Kafka Streams side of main.ts. See workload.mjs.
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.*;

public class Workload {
  final StreamsBuilder builder = new StreamsBuilder();
  final CountDownLatch done = new CountDownLatch(1);
  long records, seen, halfCpuUs, endCpuUs, halfCompilerUs, endCompilerUs;

  static long cpuUs() {
    return ProcessHandle.current().info().totalCpuDuration().get().toNanos() / 1000;
  }

  /** The CPU time of the JIT compiler's threads. */
  static long compilerUs() {
    long nanos = 0;
    for (var thread : new File("/proc/self/task").listFiles()) {
      try {
        if (!Files.readString(thread.toPath().resolve("comm")).contains("CompilerThre")) continue;
        nanos += Long.parseLong(Files.readString(thread.toPath().resolve("schedstat")).split(" ")[0]);
      } catch (IOException _) {
        // The thread has ended.
      }
    }
    return nanos / 1000;
  }

  KStream<String, byte[]> input(String topic) {
    return builder.stream(topic, Consumed.with(Serdes.String(), Serdes.ByteArray())).peek((key, value) -> {
      if (++seen == records / 2) {
        halfCompilerUs = compilerUs();
        halfCpuUs = cpuUs();
      }
      if (seen != records) return;
      endCpuUs = cpuUs();
      endCompilerUs = compilerUs();
      done.countDown();
    });
  }

  void define(String workload, String output) {
    switch (workload) {
      case "count" -> input("events").groupByKey().count(Materialized.as("counts"))
          .toStream().to(output, Produced.with(Serdes.String(), Serdes.Long()));
      case "window" -> input("events").groupByKey()
          .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1))).count(Materialized.as("counts"))
          .toStream().to(output, Produced.with(WindowedSerdes.timeWindowedSerdeFrom(String.class, 60_000), Serdes.Long()));
      case "join" -> input("left").join(input("right"), (left, right) -> right,
              JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofSeconds(1)),
              StreamJoined.with(Serdes.String(), Serdes.ByteArray(), Serdes.ByteArray()).withStoreName("pairs"))
          .to(output, Produced.with(Serdes.String(), Serdes.ByteArray()));
      default -> throw new IllegalArgumentException("Unknown workload " + workload);
    }
  }

  public static void main(String[] args) throws Exception {
    for (int at = 0; at < args.length; at += 5) new Workload().run(Arrays.copyOfRange(args, at, at + 5));
  }

  void run(String[] args) throws Exception {
    records = Long.parseLong(args[4]);
    define(args[0], args[2]);
    var settings = new Properties();
    settings.put("bootstrap.servers", args[1]);
    settings.put("application.id", args[2]);
    settings.put("state.dir", args[3]);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("group.protocol", "streams");
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, previous) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    streams.start();
    done.await();
    streams.close();
    var peak = Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1");
    System.out.printf("{\"warmCpuUs\":%d,\"warmCompilerUs\":%d,\"cpuUs\":%d,\"peakKibibytes\":%s}%n",
        endCpuUs - halfCpuUs, Math.max(0, endCompilerUs - halfCompilerUs), cpuUs(), peak);
  }
}
