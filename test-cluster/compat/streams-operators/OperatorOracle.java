// Runs the cases on standard input in Kafka Streams' TopologyTestDriver, and prints one line for each input line.
// Each topology has a twin with the same name in packages/libraries/streams/src/testing.
//   "case NAME"                      prints the topics and stores of each subtopology
//   "TOPIC KEY VALUE TIME [HEADER]"  pipes a record ("-" is null) and prints the produced records
//   "clock MILLISECONDS"             advances the wall clock and prints the produced records
import java.io.*;
import java.time.*;
import java.util.*;
import java.util.function.*;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.*;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;
import org.apache.kafka.streams.test.TestRecord;

public class OperatorOracle {
  static final Duration LONG_RETENTION = Duration.ofDays(1);
  static StreamsBuilder builder;

  static Duration ms(long count) { return Duration.ofMillis(count); }
  static KStream<String, String> stream(String topic) { return builder.stream(topic); }
  static KTable<String, String> table(String topic) { return builder.table(topic, Materialized.as("t" + topic)); }
  static KStream<String, String> rekeyed(String topic) { return stream(topic).selectKey((key, value) -> value); }
  /** The driver has one stream time for all subtopologies, so every record must reach a window after a repartition. */
  static KStream<String, String> allRekeyed(String topic) { return stream(topic).selectKey((key, value) -> "r" + value); }
  static void emit(KTable<String, ?> table) { table.toStream().mapValues(OperatorOracle::text).to("out"); }
  static String text(Object value) { return value == null ? null : value.toString(); }
  static boolean isOdd(String value) { return "1".equals(value) || "3".equals(value); }
  static String both(Object left, Object right) { return left + "+" + right; }
  static String unlessEqual(String left, String right) { return left.equals(right) ? null : both(left, right); }

  static String append(String first, String second) {
    String all = first + (second == null ? "n" : second);
    return all.substring(Math.max(0, all.length() - 4));
  }

  static void emitWindows(KTable<Windowed<String>, ?> table) {
    table.toStream((key, value) -> key.key() + "@" + key.window().start() + "/" + key.window().end())
        .mapValues(OperatorOracle::text).to("out");
  }

  static boolean defineStateless(String name) {
    switch (name) {
      case "filter" -> stream("a").filter((key, value) -> !isOdd(value)).to("out");
      case "map" -> stream("a").map((key, value) -> KeyValue.pair(value, key)).to("out");
      case "mapValues" -> stream("a").mapValues((key, value) -> isOdd(value) ? null : both(key, value)).to("out");
      case "flatMap" -> stream("a").<String, String>flatMap((key, value) ->
          isOdd(value) ? List.of() : List.of(KeyValue.pair(value, key), KeyValue.pair(key, value))).to("out");
      case "flatMapValues" -> stream("a").<String>flatMapValues((key, value) ->
          isOdd(value) ? List.of() : Arrays.asList(value, key)).to("out");
      case "selectKey" -> rekeyed("a").to("out");
      case "peek" -> {
        int[] seen = {0};
        stream("a").peek((key, value) -> seen[0]++).mapValues(value -> both(value, seen[0])).to("out");
      }
      case "split" -> stream("a").split()
          .branch((key, value) -> isOdd(value), Branched.withConsumer(branch -> branch.to("odd")))
          .branch((key, value) -> "k".equals(key), Branched.withConsumer(branch -> branch.to("k")))
          .defaultBranch(Branched.withConsumer(branch -> branch.to("out")));
      case "merge" -> stream("a").merge(stream("b")).to("out");
      case "fan-out" -> {
        var source = stream("a");
        source.mapValues(value -> "x" + value).merge(source.mapValues(value -> "y" + value)).to("out");
        source.to("out");
      }
      case "repartition" -> rekeyed("a").repartition(Repartitioned.as("r")).to("out");
      case "repartition-left-join" -> stream("a").repartition(Repartitioned.as("q")).repartition(Repartitioned.as("r"))
          .leftJoin(table("b"), OperatorOracle::both).to("out");
      case "timestamp-extractor" -> builder.<String, String>stream("a", Consumed.with((record, partitionTime) ->
          record.value() == null ? Math.max(0, partitionTime) : record.timestamp() + 3)).to("out");
      case "topic-callback" -> stream("a").to((key, value, context) -> isOdd(value) ? "odd" : "even");
      case "numbers" -> {
        var numbers = stream("a").mapValues(value -> value == null ? null : Integer.valueOf(value));
        numbers.mapValues(n -> n == null ? null : (n - 3) * 1000000007).to("int", Produced.valueSerde(Serdes.Integer()));
        numbers.mapValues(n -> n == null ? null : (n - 3) * 900719925474099L).to("long", Produced.valueSerde(Serdes.Long()));
        numbers.mapValues(n -> n == null ? null : 0.1 / (n - 3)).to("double", Produced.valueSerde(Serdes.Double()));
      }
      case "subtopologies" -> {
        var first = rekeyed("b");
        var second = stream("c");
        var third = table("a");
        first.groupByKey().count(Materialized.as("s"));
        second.repartition(Repartitioned.as("r")).join(third, OperatorOracle::both).to("out");
      }
      default -> { return false; }
    }
    return true;
  }

  static KGroupedTable<String, String> regrouped() {
    return table("a").groupBy(
        (key, value) -> KeyValue.pair("4".equals(value) ? null : "" + isOdd(value), value), Grouped.as("g"));
  }

  static <S extends StateStore> Materialized<String, Long, S> uncached() {
    return Materialized.<String, Long, S>as("s").withCachingDisabled();
  }

  static boolean defineTables(String name) {
    switch (name) {
      case "table" -> emit(table("a"));
      case "table-filter" -> emit(table("a").filter((key, value) -> isOdd(value)));
      case "table-filter-stored" -> emit(table("a").filter((key, value) -> isOdd(value), Materialized.as("s")));
      case "table-mapValues" -> emit(table("a").mapValues((key, value) -> isOdd(value) ? null : both(key, value)));
      case "table-mapValues-stored" ->
          emit(table("a").mapValues((key, value) -> isOdd(value) ? null : both(key, value), Materialized.as("s")));
      case "toTable" -> emit(stream("a").toTable(Materialized.as("s")));
      case "toTable-rekeyed" ->
          emit(stream("a").map((key, value) -> KeyValue.pair(value, key)).toTable(Named.as("s"), Materialized.as("s")));
      case "count" -> emit(stream("a").groupByKey().count(Materialized.as("s")));
      case "reduce" -> emit(stream("a").groupByKey().reduce(OperatorOracle::append, Materialized.as("s")));
      case "aggregate" -> emit(stream("a").groupByKey().aggregate(
          () -> "i", (key, value, all) -> "4".equals(value) ? null : append(all, value), Materialized.as("s")));
      case "groupBy" -> emit(stream("a").groupBy((key, value) -> value, Grouped.as("g")).count(Materialized.as("s")));
      case "groupByKey-rekeyed" -> emit(rekeyed("a").groupByKey().count(Materialized.as("s")));
      case "merge-rekeyed" -> emit(stream("a").merge(rekeyed("b")).groupByKey().count(Materialized.as("s")));
      case "two-aggregates" -> {
        var grouped = stream("a").groupBy((key, value) -> value, Grouped.as("g"));
        emit(grouped.count(Materialized.as("s")));
        emit(grouped.reduce(OperatorOracle::append, Materialized.as("u")));
      }
      case "regroup-count" -> emit(regrouped().count(Materialized.as("s")));
      case "regroup-reduce" ->
          emit(regrouped().reduce(OperatorOracle::append, (all, value) -> append(all, "x" + value), Materialized.as("s")));
      case "regroup-aggregate" -> emit(regrouped().aggregate(() -> "i", (key, value, all) -> append(all, value),
          (key, value, all) -> "1".equals(value) ? null : append(all, "x" + value), Materialized.as("s")));
      case "filter-regroup" -> emit(table("a").filter((key, value) -> !"1".equals(value)).mapValues(value -> "" + isOdd(value))
          .groupBy((key, value) -> KeyValue.pair(value, key), Grouped.as("g")).count(Materialized.as("s")));
      case "cached-count-filter" ->
          emit(stream("a").groupByKey().count(Materialized.as("u")).filter((key, count) -> count % 3 == 0));
      case "cached-count-regroup" -> emit(stream("a").groupByKey().count(Materialized.as("u"))
          .groupBy((key, count) -> KeyValue.pair("" + count % 3, key), Grouped.as("g")).count(uncached()));
      case "cached-tumbling-regroup" -> emit(stream("a").groupByKey()
          .windowedBy(TimeWindows.ofSizeAndGrace(ms(10), ms(5))).count(Materialized.as("u"))
          .groupBy((key, count) -> KeyValue.pair(key.key(), "" + count), Grouped.as("g")).count(uncached()));
      default -> { return false; }
    }
    return true;
  }

  static StreamJoined<String, String, String> joined() {
    return StreamJoined.<String, String, String>as("j").withName("j");
  }

  static KTable<String, String> outerTables() { return table("a").outerJoin(table("b"), OperatorOracle::both); }
  static GlobalKTable<String, String> globalTable() { return builder.globalTable("b", Materialized.as("tb")); }
  static String rowKey(String key, String value) { return isOdd(value) ? "k" : key; }

  static boolean defineJoins(String name) {
    var window = JoinWindows.ofTimeDifferenceAndGrace(ms(10), ms(5));
    var noGrace = JoinWindows.ofTimeDifferenceWithNoGrace(ms(5));
    var skewed = window.before(ms(1));
    ValueJoiner<String, String, String> joiner = OperatorOracle::unlessEqual;
    switch (name) {
      case "stream-table" -> stream("a").join(table("b"), joiner).to("out");
      case "stream-table-left" -> stream("a").leftJoin(table("b"), joiner).to("out");
      case "stream-table-rekeyed" -> stream("a").selectKey((key, value) -> isOdd(value) ? "k" : key)
          .join(table("b"), joiner, Joined.as("j")).to("out");
      case "stream-table-left-rekeyed" -> stream("a").selectKey((key, value) -> isOdd(value) ? "k" : key)
          .leftJoin(table("b"), joiner, Joined.as("j")).to("out");
      case "stream-derived-table" -> stream("a").leftJoin(
          table("b").filter((key, value) -> isOdd(value)).mapValues(value -> "m" + value), joiner).to("out");
      case "table-table" -> emit(table("a").join(table("b"), joiner));
      case "table-table-left" -> emit(table("a").leftJoin(table("b"), joiner));
      case "table-table-stored" -> emit(table("a").join(table("b"), joiner, Materialized.as("s")));
      case "table-table-left-stored" -> emit(table("a").leftJoin(table("b"), joiner, Materialized.as("s")));
      case "three-tables" -> emit(table("a").leftJoin(table("b"), joiner).join(table("c"), joiner));
      case "filter-join" -> emit(table("a").filter((key, value) -> isOdd(value))
          .leftJoin(table("b").mapValues(value -> isOdd(value) ? null : value), joiner));
      case "count-join" -> emit(stream("a").groupByKey().count(Materialized.as("s")).join(table("b"), OperatorOracle::both));
      case "join-regroup" -> emit(table("a").leftJoin(table("b"), joiner)
          .groupBy((key, value) -> KeyValue.pair(value, key), Grouped.as("g")).count(Materialized.as("s")));
      case "regroup-join" -> emit(table("a").groupBy((key, value) -> KeyValue.pair(isOdd(value) ? "k" : "l", value), Grouped.as("g"))
          .count(Materialized.as("s")).leftJoin(table("b"), OperatorOracle::both));
      case "stream-stream" -> stream("a").join(stream("b"), joiner, window, joined()).to("out");
      case "stream-stream-left" -> stream("a").leftJoin(stream("b"), joiner, window, joined()).to("out");
      case "stream-stream-no-grace" -> stream("a").join(stream("b"), joiner, noGrace, joined()).to("out");
      case "stream-stream-left-no-grace" -> stream("a").leftJoin(stream("b"), joiner, noGrace, joined()).to("out");
      case "stream-stream-skewed" -> stream("a").join(stream("b"), joiner, skewed, joined()).to("out");
      case "stream-stream-left-skewed" -> stream("a").leftJoin(stream("b"), joiner, skewed, joined()).to("out");
      case "stream-stream-rekeyed" -> allRekeyed("a").leftJoin(allRekeyed("b"), OperatorOracle::both, window, joined()).to("out");
      case "join-count" -> emit(stream("a").leftJoin(stream("b"), OperatorOracle::both, window, joined())
          .groupByKey().count(Materialized.as("s")));
      case "stream-stream-outer" -> stream("a").outerJoin(stream("b"), OperatorOracle::both, window, joined()).to("out");
      case "stream-stream-outer-no-grace" -> stream("a").outerJoin(stream("b"), OperatorOracle::both, noGrace, joined()).to("out");
      case "stream-stream-outer-skewed" -> stream("a").outerJoin(stream("b"), OperatorOracle::both, skewed, joined()).to("out");
      case "table-table-outer" -> emit(outerTables());
      case "table-table-outer-stored" -> emit(table("a").outerJoin(table("b"), OperatorOracle::both, Materialized.as("s")));
      case "three-tables-outer" -> emit(outerTables().outerJoin(table("c"), OperatorOracle::both));
      case "outer-regroup" -> emit(outerTables()
          .groupBy((key, value) -> KeyValue.pair(value, key), Grouped.as("g")).count(Materialized.as("s")));
      case "stream-global" -> stream("a").join(globalTable(), OperatorOracle::rowKey, OperatorOracle::both).to("out");
      case "stream-global-left" -> stream("a").leftJoin(globalTable(), OperatorOracle::rowKey, OperatorOracle::both).to("out");
      case "self-join" -> {
        var source = stream("a");
        source.join(source, joiner, noGrace, joined()).to("out");
      }
      default -> { return false; }
    }
    return true;
  }

  /** The name is SHAPE-AGGREGATE, or SHAPE-AGGREGATE-close. */
  static void defineWindowed(String name) {
    var parts = name.split("-");
    var isFinal = name.endsWith("-close");
    var strategy = isFinal ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
    var grouped = (parts[0].equals("rekeyed") ? allRekeyed("a") : stream("a")).groupByKey();
    Aggregator<String, String, String> aggregator = (key, value, all) -> append(all, value);
    if (parts[0].endsWith("ession")) {
      var windowed = grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(ms(10), ms(parts[0].equals("session") ? 5 : 0)))
          .emitStrategy(strategy);
      emitWindows(switch (parts[1]) {
        case "count" -> windowed.count(store(isFinal));
        case "reduce" -> windowed.reduce(OperatorOracle::append, store(isFinal));
        default -> windowed.aggregate(() -> "i", aggregator, (key, first, second) -> append(first, second), store(isFinal));
      });
      return;
    }
    var windows = TimeWindows.ofSizeAndGrace(ms(10), ms(parts[0].equals("strict") ? 0 : 5));
    var windowed = grouped.windowedBy(parts[0].equals("hopping") ? windows.advanceBy(ms(4)) : windows).emitStrategy(strategy);
    emitWindows(switch (parts[1]) {
      case "count" -> windowed.count(store(isFinal));
      case "reduce" -> windowed.reduce(OperatorOracle::append, store(isFinal));
      default -> windowed.aggregate(() -> "i", aggregator, store(isFinal));
    });
  }

  /** With the default retention, Kafka Streams loses final results when stream time jumps. Kavka emits them. */
  static <V, S extends StateStore> Materialized<String, V, S> store(boolean isFinal) {
    Materialized<String, V, S> store = Materialized.as("s");
    return isFinal ? store.withRetention(LONG_RETENTION) : store;
  }

  static boolean defineProcessors(String name) {
    switch (name) {
      case "process" -> remember(null).to("out");
      case "process-stream-time" -> remember(PunctuationType.STREAM_TIME).to("out");
      case "process-wall-clock" -> remember(PunctuationType.WALL_CLOCK_TIME).to("out");
      case "process-count" -> emit(remember(null).groupByKey().count(Materialized.as("u")));
      case "time-window-serde" -> stream("a").groupByKey().windowedBy(TimeWindows.ofSizeAndGrace(ms(10), ms(5)))
          .count(Materialized.as("s")).toStream()
          .to("out", Produced.keySerde(WindowedSerdes.timeWindowedSerdeFrom(String.class, 10)));
      case "session-window-serde" -> stream("a").groupByKey().windowedBy(SessionWindows.ofInactivityGapAndGrace(ms(10), ms(5)))
          .count(Materialized.as("s")).toStream()
          .to("out", Produced.keySerde(WindowedSerdes.sessionWindowedSerdeFrom(String.class)));
      case "session-regroup" -> emit(stream("a").groupByKey().windowedBy(SessionWindows.ofInactivityGapAndGrace(ms(10), ms(5)))
          .count(Materialized.as("u")).groupBy((key, count) -> KeyValue.pair(key.key(), "" + count), Grouped.as("g"))
          .count(Materialized.as("s")));
      default -> { return false; }
    }
    return true;
  }

  /** Forwards the previous value of each key. The timer forwards all entries and deletes the odd ones. */
  static KStream<String, String> remember(PunctuationType clock) {
    builder.addStateStore(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("s"), Serdes.String(), Serdes.String()));
    return stream("a").process(() -> new Processor<String, String, String, String>() {
      ProcessorContext<String, String> context;
      KeyValueStore<String, String> store;

      public void init(ProcessorContext<String, String> given) {
        context = given;
        store = context.getStateStore("s");
        if (clock != null) context.schedule(ms(10), clock, this::scan);
      }

      void scan(long time) {
        try (var entries = store.all()) {
          entries.forEachRemaining(entry -> {
            context.forward(new Record<>(entry.key, "t" + entry.value, time));
            if (isOdd(entry.value)) store.delete(entry.key);
          });
        }
      }

      public void process(Record<String, String> record) {
        if (record.key() == null) return;
        context.forward(record.withValue(both(store.get(record.key()), context.currentStreamTimeMs())));
        store.put(record.key(), record.value());
      }
    }, "s");
  }

  static Topology topologyOf(String name) {
    builder = new StreamsBuilder();
    if (!defineStateless(name) && !defineTables(name) && !defineJoins(name) && !defineProcessors(name)) defineWindowed(name);
    return builder.build();
  }

  static String describe(Topology topology) {
    var lines = new TreeMap<Integer, String>();
    for (var subtopology : topology.describe().subtopologies()) {
      var names = new TreeSet<String>();
      for (var node : subtopology.nodes()) {
        if (node instanceof TopologyDescription.Source source) source.topicSet().forEach(topic -> names.add("from:" + topic));
        if (node instanceof TopologyDescription.Sink sink && sink.topic() != null) names.add("to:" + sink.topic());
        if (node instanceof TopologyDescription.Processor processor) processor.stores().forEach(store -> names.add("store:" + store));
      }
      lines.put(subtopology.id(), subtopology.id() + " " + String.join(" ", names));
    }
    return String.join(", ", lines.values());
  }

  static String hex(byte[] bytes) { return bytes == null ? "-" : HexFormat.of().formatHex(bytes); }

  static String takeRecords(TopologyTestDriver driver) {
    var records = new StringJoiner(",");
    for (var topic : driver.producedTopicNames()) {
      var output = driver.createOutputTopic(topic, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      for (var record : output.readRecordsToList()) {
        var line = new StringJoiner(" ").add(topic).add(hex(record.key())).add(hex(record.value())).add("" + record.timestamp());
        record.headers().forEach(header -> line.add(header.key()));
        records.add(line.toString());
      }
    }
    return records.toString();
  }

  static Properties settings(String name, String stateDirectory) {
    var settings = new Properties();
    settings.put("application.id", "app");
    settings.put("state.dir", stateDirectory);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    // The cache merges updates. Without it, though, an aggregate reports its initial value as the previous row of a new
    // key, and a later operator subtracts a row that it never added. Kavka gives the results of Java's default.
    if (!name.startsWith("cached-")) settings.put("statestore.cache.max.bytes", 0);
    // Without these two, results depend on the wall clock.
    settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
    settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
    return settings;
  }

  static void pipe(TopologyTestDriver driver, String[] fields) {
    UnaryOperator<String> orNull = field -> field.equals("-") ? null : field;
    var headers = new RecordHeaders();
    if (fields.length > 4) headers.add(fields[4], null);
    driver.createInputTopic(fields[0], new StringSerializer(), new StringSerializer())
        .pipeInput(new TestRecord<>(orNull.apply(fields[1]), orNull.apply(fields[2]), headers, Long.valueOf(fields[3])));
  }

  public static void main(String[] arguments) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in));
    TopologyTestDriver driver = null;
    for (String line; (line = input.readLine()) != null; ) {
      var fields = line.split(" ");
      if (fields[0].equals("case")) {
        if (driver != null) driver.close();
        var topology = topologyOf(fields[1]);
        driver = new TopologyTestDriver(topology, settings(fields[1], arguments[0]), Instant.EPOCH);
        System.out.println(describe(topology));
        continue;
      }
      if (fields[0].equals("clock")) driver.advanceWallClockTime(ms(Long.parseLong(fields[1])));
      else pipe(driver, fields);
      System.out.println(takeRecords(driver));
    }
    if (driver != null) driver.close();
  }
}
