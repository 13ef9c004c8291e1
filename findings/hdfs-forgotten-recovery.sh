#!/usr/bin/env bash
# A restart of the HDFS NameNode drops a lease recovery that it has accepted, and the old writer carries on.
#
# Package: org.apache.hadoop:hadoop-client-minicluster 3.5.0. Needs Java 17, Maven, the port 7482 and a few minutes.
# recoverLease() only starts a recovery. The writer is stopped when its DataNode is told, in the reply to a heartbeat,
# and until then that order is only in the NameNode's memory. The script restarts the NameNode, cleanly, just after the
# call. In the rare case that a heartbeat comes in between, run it again.
# Expected: the recovery completes after the restart. Output:
#> no restart: recoverLease() returned false
#> no restart: within a minute, the file is closed and hsync() fails
#> restart: recoverLease() returned false
#> restart: a minute later, the file is open and hsync() succeeds
#> second call: recoverLease() returned false
#> second call: within a minute, the file is closed and hsync() fails
# Why it matters: a successor that calls recoverLease() once and then waits for a fixed time has fenced nobody. It must
# wait for isFileClosed(), and repeat the call if that takes long.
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
    var successor = client();
    var writer = client();
    Path log = null;
    FSDataOutputStream out = null;
    for (var step : new String[] {"no restart", "restart", "second call"}) {
      if (!step.equals("second call")) {
        log = new Path("/" + step);
        out = writer.create(log);
        out.write(0);
        out.hsync();
      }
      System.out.println("> " + step + ": recoverLease() returned " + successor.recoverLease(log));
      if (step.equals("restart")) restartNameNode();
      for (int seconds = 0; seconds < 60 && !successor.isFileClosed(log); seconds++) Thread.sleep(1000);
      boolean closed = successor.isFileClosed(log);
      var state = closed ? "within a minute, the file is closed" : "a minute later, the file is open";
      var outcome = "succeeds";
      try {
        out.write(0);
        out.hsync();
      } catch (IOException error) {
        outcome = "fails";
      }
      System.out.println("> " + step + ": " + state + " and hsync() " + outcome);
    }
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
      settings.set("fs.defaultFS", "hdfs://127.0.0.1:7482");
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
