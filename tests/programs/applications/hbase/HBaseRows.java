import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.ServerName;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.util.Bytes;

/** A client of HBase that answers each line of stdin with one line. It names servers by their ports. */
public final class HBaseRows {
    private static final TableName TABLE = TableName.valueOf("rows");
    private static final byte[] COLUMN = Bytes.toBytes("c");
    private static Connection connection;
    private static Admin admin;
    private static Table table;

    public static void main(String[] arguments) throws Exception {
        connection = ConnectionFactory.createConnection(HBaseConfiguration.create());
        admin = connection.getAdmin();
        admin.createTable(
            TableDescriptorBuilder.newBuilder(TABLE).setColumnFamily(ColumnFamilyDescriptorBuilder.of(COLUMN)).build(),
            Bytes.toByteArrays(new String[] {"1", "2", "3"}));
        table = connection.getTable(TABLE);
        System.out.println("ready");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            try {
                System.out.println(run(line.split(" ")));
            } catch (Exception error) {
                error.printStackTrace();
                System.out.println("error " + error);
            }
        }
    }

    private static Object run(String[] words) throws Exception {
        switch (words[0]) {
            case "put":
                table.put(new Put(Bytes.toBytes(words[1])).addColumn(COLUMN, COLUMN, Bytes.toBytes(words[2])));
                return "done";
            case "scan":
                return scan();
            case "flush":
                // The master and the region servers pass a barrier in ZooKeeper.
                admin.execProcedure("flush-table-proc", TABLE.getNameAsString(), new HashMap<>());
                return "done";
            case "servers":
                return "master=" + admin.getMaster().getPort() + " standby=" + ports(admin.getBackupMasters())
                    + " regions=" + ports(admin.getRegionServers());
            case "meta":
                return connection.getRegionLocator(TableName.META_TABLE_NAME)
                    .getRegionLocation(HConstants.EMPTY_START_ROW, true).getPort();
            default:
                return "error no such command: " + words[0];
        }
    }

    private static String scan() throws Exception {
        StringJoiner all = new StringJoiner(" ");
        try (ResultScanner rows = table.getScanner(new Scan())) {
            for (Result row : rows) all.add(Bytes.toString(row.getRow()) + "=" + Bytes.toString(row.value()));
        }
        return all.toString();
    }

    private static String ports(Collection<ServerName> servers) {
        return servers.stream().map(ServerName::getPort).sorted().map(String::valueOf).collect(Collectors.joining(","));
    }
}
