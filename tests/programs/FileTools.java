import java.io.ByteArrayInputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Runs several of ZooKeeper's tools in one JVM. Each argument is a run, with fields between tabs:
 * the file for the output, the input, the class, and its arguments.
 */
public class FileTools {
    public static void main(String[] runs) throws Exception {
        for (String run : runs) {
            String[] fields = run.split("\t");
            try (PrintStream output = new PrintStream(fields[0], "UTF-8")) {
                System.setOut(output);
                System.setIn(new ByteArrayInputStream(fields[1].getBytes(StandardCharsets.UTF_8)));
                Class.forName("org.apache.zookeeper.server." + fields[2])
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) Arrays.copyOfRange(fields, 3, fields.length));
            }
        }
    }
}
