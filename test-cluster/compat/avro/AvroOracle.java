import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;

/**
 * Reads two schemas per line, separated by a tab. Prints, separated by tabs: both canonical texts ("invalid" for a
 * rejected schema), whether each reads the other, and a random value of the first in binary and in JSON.
 */
public class AvroOracle {
  public static void main(String[] arguments) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      String[] texts = line.split("\t");
      Schema first = parse(texts[0]);
      Schema second = parse(texts[1]);
      output.print((first == null ? "invalid" : first) + "\t" + (second == null ? "invalid" : second));
      if (first != null && second != null) {
        output.print("\t" + reads(first, second) + "\t" + reads(second, first) + value(first));
      }
      output.print("\n");
    }
    output.flush();
  }

  static Schema parse(String text) {
    try {
      return new Schema.Parser().parse(text);
    } catch (RuntimeException error) {
      return null;
    }
  }

  static boolean reads(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType()
          == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
    } catch (RuntimeException ambiguousAlias) {
      return false;
    }
  }

  /** Returns nothing for a schema without a finite value, or one that Avro's own JSON encoder cannot handle. */
  static String value(Schema schema) throws Exception {
    try {
      Object value = new RandomData(schema, 1, 1).iterator().next();
      var binary = new ByteArrayOutputStream();
      var json = new ByteArrayOutputStream();
      for (Encoder encoder : new Encoder[] {
        EncoderFactory.get().binaryEncoder(binary, null), EncoderFactory.get().jsonEncoder(schema, json)
      }) {
        new GenericDatumWriter<Object>(schema).write(value, encoder);
        encoder.flush();
      }
      return "\t" + HexFormat.of().formatHex(binary.toByteArray()) + "\t" + json.toString(StandardCharsets.UTF_8);
    } catch (StackOverflowError | AvroRuntimeException | IllegalArgumentException error) {
      return "";
    }
  }
}
