import java.io.*;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

/**
 * Runs many of Apache Kafka's commands in one JVM, one after the other: starting a JVM for each costs seconds. A line of standard input is a
 * command, its fields separated by U+001F: main class, time-out in ms, standard input, arguments. Each reply is one line: exit code, output, errors.
 */
public class ToolHost {
  static volatile Integer exitCode;
  static CountDownLatch done;

  /** Intercepts a tool's exit. Its thread sleeps forever, and the host continues. */
  static void park(int code) {
    if (exitCode == null) exitCode = code;
    done.countDown();
    while (true) try { Thread.sleep(1_000_000); } catch (InterruptedException e) { }
  }

  public static void main(String[] argv) throws Exception {
    PrintStream realOut = System.out, nowhere = new PrintStream(OutputStream.nullOutputStream());
    InputStream realIn = System.in;
    interceptExits();
    BufferedReader in = new BufferedReader(new InputStreamReader(realIn, StandardCharsets.UTF_8));
    PrintStream protocol = new PrintStream(realOut, true, "UTF-8");
    for (String line; (line = in.readLine()) != null; ) {
      String[] f = line.split("\u001f", -1);
      String[] args = new String[f.length - 3];
      for (int i = 0; i < args.length; i++) args[i] = unescape(f[i + 3]);
      ByteArrayOutputStream out = new ByteArrayOutputStream(), err = new ByteArrayOutputStream();
      exitCode = null; done = new CountDownLatch(1);
      System.setOut(new PrintStream(out, true, "UTF-8")); System.setErr(new PrintStream(err, true, "UTF-8"));
      System.setIn(new ByteArrayInputStream(unescape(f[2]).getBytes(StandardCharsets.UTF_8)));
      Thread t = new Thread(() -> {
        int code = 0;
        try {
          Class.forName(f[0]).getMethod("main", String[].class).invoke(null, (Object) args);
        } catch (InvocationTargetException e) {
          System.err.print("Exception in thread \"main\" "); e.getCause().printStackTrace(); code = 1;
        } catch (Throwable e) { e.printStackTrace(); code = 99; }
        if (exitCode == null) exitCode = code;
        done.countDown();
      }, "tool");
      t.setDaemon(true); t.start();
      boolean ended = done.await(Long.parseLong(f[1]), TimeUnit.MILLISECONDS);
      System.out.flush(); System.err.flush();
      System.setOut(nowhere); System.setErr(nowhere);
      protocol.println((ended ? String.valueOf(exitCode) : "timeout") + "\u001f" + escape(out.toString("UTF-8")) + "\u001f" + escape(err.toString("UTF-8")));
    }
    Runtime.getRuntime().halt(0);
  }
  static String escape(String s) { return s.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r").replace("\u001f", "\\u"); }
  static String unescape(String s) {
    StringBuilder b = new StringBuilder();
    for (int i = 0; i < s.length(); i++) {
      char c = s.charAt(i);
      if (c != '\\') { b.append(c); continue; }
      c = s.charAt(++i);
      b.append(c == 'n' ? '\n' : c == 'r' ? '\r' : c == 'u' ? '\u001f' : c);
    }
    return b.toString();
  }

  /** Uses reflection, because Kafka 4.4 moved the class `Exit`. */
  static void interceptExits() throws Exception {
    String name = "org.apache.kafka.common.utils.internals.Exit";
    if (ClassLoader.getSystemResource(name.replace('.', '/') + ".class") == null) name = "org.apache.kafka.common.utils.Exit";
    Class<?> exit = Class.forName(name), type = Class.forName(name + "$Procedure");
    Object procedure = java.lang.reflect.Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
      park((Integer) args[0]);
      return null;
    });
    exit.getMethod("setExitProcedure", type).invoke(null, procedure);
    exit.getMethod("setHaltProcedure", type).invoke(null, procedure);
  }
}
