#!/usr/bin/env bash
# After a failover in a Redis Cluster, Jedis's pipelines keep writing to the old master, and sync() reports nothing.
#
# Package: redis.clients:jedis 8.0.2. Needs Java 17, Maven, redis-server and redis-cli, and the ports 7451 and 7452.
# A pipeline neither follows MOVED nor updates the table of slots, so every later pipeline fails too, until a command
# outside a pipeline is redirected. The error shows only when a response is read. Known as redis/jedis issue 3915.
# Expected: the write is redirected, as in redis-py, go-redis and Lettuce, or at least the next one arrives. Output:
#> pipeline 1: sync() returned, the response is JedisMovedDataException
#> pipeline 2: sync() returned, the response is JedisMovedDataException
#> pipeline 3: sync() returned, the response is JedisMovedDataException
#> a plain GET finds: old
#> pipeline 4: sync() returned, the response is OK
# Why it matters: a program that only writes in pipelines, and does not read the responses, silently loses all its
# writes to that shard, although the cluster is healthy.
set -euo pipefail
script=$(realpath "$0")
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'END'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>8.0.2</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
END
mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory=lib

# await PORT TEXT COMMAND...: repeats the command until its reply contains the text.
await() {
  for _ in {1..300}; do [[ $(redis-cli -p "$1" "${@:3}" 2>&1) == *"$2"* ]] && return; sleep 0.1; done
  echo "No $2 from port $1." >&2
  return 1
}
for port in 7451 7452; do
  mkdir $port
  redis-server --bind 127.0.0.1 --port $port --dir $port --cluster-enabled yes --repl-diskless-sync-delay 0 >$port.txt &
  await $port "process_id:$!" INFO server
done
await 7451 OK CLUSTER ADDSLOTSRANGE 0 16383
await 7451 OK CLUSTER MEET 127.0.0.1 7452
await 7452 OK CLUSTER REPLICATE "$(redis-cli -p 7451 CLUSTER MYID)"
await 7452 master_link_status:up INFO replication
await 7451 slave CLUSTER NODES
await 7451 OK SET key old

cat >Pipelines.java <<'END'
import redis.clients.jedis.*;

public class Pipelines {
  public static void main(String[] args) throws Exception {
    try (var cluster = RedisClusterClient.create(new HostAndPort("127.0.0.1", 7451));
        var master = new Jedis("127.0.0.1", 7451);
        var replica = new Jedis("127.0.0.1", 7452)) {
      replica.clusterFailover();
      for (int i = 0; i < 300 && !master.info("replication").contains("role:slave"); i++) Thread.sleep(100);
      for (int round = 1; round <= 4; round++) {
        Thread.sleep(1000);
        if (round == 4) System.out.println("a plain GET finds: " + cluster.get("key"));
        try (var pipeline = cluster.pipelined()) {
          var response = pipeline.set("key", "new");
          pipeline.sync();
          System.out.println("pipeline " + round + ": sync() returned, the response is " + read(response));
        }
      }
    }
  }

  static String read(Response<String> response) {
    try {
      return response.get();
    } catch (RuntimeException error) {
      return error.getClass().getSimpleName();
    }
  }
}
END
java -cp 'lib/*' Pipelines.java | tee seen.txt
diff <(sed -n 's/^#> //p' "$script") seen.txt
