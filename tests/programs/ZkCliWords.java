import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the words into which zkCli splits each line of a file. Both are UTF-8 in hexadecimal. */
public class ZkCliWords {
  public static void main(String[] args) throws Exception {
    var type = Class.forName("org.apache.zookeeper.ZooKeeperMain$MyCommandOptions");
    var constructor = type.getDeclaredConstructor();
    var parse = type.getMethod("parseCommand", String.class);
    var words = type.getMethod("getArgArray");
    constructor.setAccessible(true);
    parse.setAccessible(true);
    words.setAccessible(true);
    var hex = HexFormat.of();
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      Object options = constructor.newInstance();
      parse.invoke(options, new String(hex.parseHex(line), StandardCharsets.UTF_8));
      System.out.println(
          Stream.of((String[]) words.invoke(options))
              .map(word -> hex.formatHex(word.getBytes(StandardCharsets.UTF_8)))
              .collect(Collectors.joining(" ")));
    }
  }
}
