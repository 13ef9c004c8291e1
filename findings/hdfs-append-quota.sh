#!/usr/bin/env bash
# In HDFS, a few appends of one byte use up a DISK quota of 1 GiB, until the NameNode restarts.
#
# Package: org.apache.hadoop:hadoop-client-minicluster 3.5.0. Needs Java 17, Maven and the port 7481.
# A file without a storage policy does not count towards the quota of a storage type. But an append reserves the rest
# of its last block, nearly 128 MiB, from that quota, and closing the file does not give it back. A restart counts anew.
# Expected: all appends succeed, as they do with the policy HOT, which is also the default. Output:
#> policy HOT: 20 of 20 appends succeeded, the file has 21 bytes, and 21 are charged
#> no policy: QuotaByStorageTypeExceededException
#> no policy: 8 of 20 appends succeeded, the file has 9 bytes, and 1073741788 are charged
#> after a restart: 0 are charged, and an append succeeds
# Why it matters: the NameNode's state in memory differs from the state that it rebuilds from its own log, so whether a
# write is accepted depends on when it last restarted.
set -euo pipefail
script=$(realpath "$0")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

dependency() {
  echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>"
}
cat >pom.xml <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    $(for part in api runtime minicluster; do dependency org.apache.hadoop hadoop-client-$part 3.5.0; done)
    $(dependency ch.qos.reload4j reload4j 1.2.22)
  </dependencies>
</project>
END
mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import java.io.IOException;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.protocol.*;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;

public class Finding {
  static final HdfsConfiguration settings = new HdfsConfiguration();
  static NameNode nameNode;

  static void experiment() throws Exception {
    var fs = client();
    var file = new Path("/none/log");
    for (var policy : new String[] {"HOT", "none"}) {
      var folder = new Path("/" + policy);
      var log = new Path(folder, "log");
      var label = policy.equals("HOT") ? "> policy HOT: " : "> no policy: ";
      fs.mkdirs(folder);
      if (policy.equals("HOT")) fs.setStoragePolicy(folder, policy);
      fs.setQuotaByStorageType(folder, StorageType.DISK, 1L << 30);
      try (var out = fs.create(log)) { out.write(0); }
      int appends = 0;
      try {
        for (; appends < 20; appends++) {
          try (var out = fs.append(log)) { out.write(0); }
        }
      } catch (IOException error) {
        var cause = error instanceof org.apache.hadoop.ipc.RemoteException it ? it.unwrapRemoteException() : error;
        System.out.println(label + cause.getClass().getSimpleName());
      }
      System.out.printf("%s%d of 20 appends succeeded, the file has %d bytes, and %d are charged%n",
          label, appends, fs.getFileStatus(log).getLen(), fs.getQuotaUsage(folder).getTypeConsumed(StorageType.DISK));
    }
    restartNameNode();
    long charged = fs.getQuotaUsage(file.getParent()).getTypeConsumed(StorageType.DISK);
    try (var out = fs.append(file)) { out.write(0); }
    System.out.println("> after a restart: " + charged + " are charged, and an append succeeds");
  }

  static DistributedFileSystem client() throws IOException {
    return (DistributedFileSystem) FileSystem.newInstance(settings);
  }

  static void startNameNode() throws Exception {
    nameNode = NameNode.createNameNode(new String[0], settings);
    try (var fs = client()) {
      while (fs.isInSafeMode() || fs.getDataNodeStats(HdfsConstants.DatanodeReportType.LIVE).length == 0) {
        Thread.sleep(200);
      }
    }
    Thread.sleep(5000); // for the DataNode's block report
  }

  static void restartNameNode() throws Exception {
    nameNode.stop();
    nameNode.join();
    Thread.sleep(3000); // for the clients to drop their connections
    startNameNode();
  }

  public static void main(String[] arguments) {
    try {
      settings.set("fs.defaultFS", "hdfs://127.0.0.1:7481");
      settings.set("hadoop.tmp.dir", arguments[0]);
      settings.set("dfs.replication", "1");
      settings.set("dfs.namenode.safemode.extension", "0");
      settings.set("ipc.client.connection.maxidletime", "1000"); // see restartNameNode
      for (var name : "namenode.http-address datanode.address datanode.ipc.address datanode.http.address".split(" ")) {
        settings.set("dfs." + name, "127.0.0.1:0");
      }
      DefaultMetricsSystem.setMiniClusterMode(true); // lets both servers share a process
      NameNode.format(settings);
      DataNode.createDataNode(new String[0], new HdfsConfiguration(settings));
      startNameNode();
      experiment();
    } catch (Throwable error) {
      error.printStackTrace();
    }
    Runtime.getRuntime().halt(0);
  }
}
END
timeout 600 java -Xmx500m --add-opens=java.base/java.lang=ALL-UNNAMED -cp 'lib/*' Finding.java "$folder/data" \
  2>errors.txt | sed -n 's/^> //p' | tee seen.txt
diff <(sed -n 's/^#> //p' "$script") seen.txt || { tail -n 30 errors.txt; exit 1; }
