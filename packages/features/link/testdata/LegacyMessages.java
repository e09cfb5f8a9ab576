import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.record.*;

/** Prints legacy-messages.txt. Run it with the class path of test-cluster/foreign/old-kafka-pom.xml. */
public class LegacyMessages {
  public static void main(String[] args) {
    for (byte magic = 0; magic < 2; magic++)
      for (String codec : List.of("none", "gzip", "snappy", "lz4"))
        for (TimestampType type : List.of(TimestampType.CREATE_TIME, TimestampType.LOG_APPEND_TIME)) {
          if (magic == 0 && type == TimestampType.LOG_APPEND_TIME) continue;
          MemoryRecordsBuilder builder = MemoryRecords.builder(
              ByteBuffer.allocate(1024), magic, CompressionType.forName(codec), type, 5_000_000_000L, 9000L);
          builder.appendWithOffset(5_000_000_002L, 2000L, "a".getBytes(), "one".getBytes());
          builder.appendWithOffset(5_000_000_003L, 3000L, null, new byte[0]);
          builder.appendWithOffset(5_000_000_200L, 1000L, "c".getBytes(), null);
          ByteBuffer built = builder.build().buffer();
          byte[] bytes = new byte[built.remaining()];
          built.get(bytes);
          System.out.println("v" + magic + " " + codec + " " + type + " " + HexFormat.of().formatHex(bytes));
        }
  }
}
