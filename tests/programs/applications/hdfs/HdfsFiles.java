import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;

/** A client of HDFS that answers each line of stdin: "write name text", or "read" for all files as name=text. */
public final class HdfsFiles {
    private static final Path FOLDER = new Path("/files");

    public static void main(String[] arguments) throws Exception {
        FileSystem files = FileSystem.get(new HdfsConfiguration());
        System.out.println("ready");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            System.out.println(words[0].equals("write") ? write(files, words[1], words[2]) : read(files));
        }
    }

    private static String write(FileSystem files, String name, String text) throws Exception {
        try (OutputStream file = files.create(new Path(FOLDER, name), false)) {
            file.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return "done";
    }

    private static String read(FileSystem files) throws Exception {
        StringJoiner all = new StringJoiner(" ");
        for (FileStatus status : files.listStatus(FOLDER)) {
            try (InputStream file = files.open(status.getPath())) {
                all.add(status.getPath().getName() + "=" + new String(file.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return all.toString();
    }
}
