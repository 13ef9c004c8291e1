// Writes to etcd or to a Redis server through their usual Go clients, and prints what it measured as JSON. See
// ../cluster-speed.ts.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type put func(ctx context.Context, key, value string) error

func connect(store string, addresses []string, clients int) put {
	if store == "redis" {
		client := redis.NewClient(&redis.Options{Addr: addresses[0], PoolSize: clients})
		return func(ctx context.Context, key, value string) error { return client.Set(ctx, key, value, 0).Err() }
	}
	client, err := etcd.New(etcd.Config{Endpoints: addresses, Logger: zap.NewNop()})
	check(err)
	return func(ctx context.Context, key, value string) error {
		_, err := client.Put(ctx, key, value)
		return err
	}
}

func ms(since time.Time) float64 { return float64(time.Since(since).Microseconds()) / 1000 }

// Each client waits for one write before it starts the next. They write 100 bytes to one of 1,000 keys.
func load(write put, clients int, writes int64) map[string]float64 {
	var next, failed atomic.Int64
	var group sync.WaitGroup
	latencies, value, start := make([]float64, writes), strings.Repeat("x", 100), time.Now()
	for range clients {
		group.Go(func() {
			for n := next.Add(1) - 1; n < writes; n = next.Add(1) - 1 {
				from := time.Now()
				if write(context.Background(), fmt.Sprint("key", n%1000), value) != nil {
					failed.Add(1)
				}
				latencies[n] = ms(from)
			}
		})
	}
	group.Wait()
	rate := float64(writes-failed.Load()) / time.Since(start).Seconds()
	slices.Sort(latencies)
	return map[string]float64{
		"rate": rate, "p50": latencies[writes/2], "p99": latencies[writes*99/100], "failed": float64(failed.Load()),
	}
}

// A follower of etcd forwards a write to the dead leader and then waits for seconds, so a new write starts every 10 ms.
func failover(write put, leader int) map[string]float64 {
	check(write(context.Background(), "key", "before"))
	process, err := os.FindProcess(leader)
	check(err)
	check(process.Kill())
	start, done := time.Now(), make(chan float64, 1)
	for range time.Tick(10 * time.Millisecond) {
		select {
		case took := <-done:
			return map[string]float64{"failover": took}
		default:
			go func() {
				if write(context.Background(), "key", "after") == nil {
					done <- ms(start)
				}
			}()
		}
	}
	return nil
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	store := flag.String("store", "redis", "etcd or redis")
	clients := flag.Int("clients", 50, "concurrent clients")
	writes := flag.Int64("writes", 0, "writes in all")
	leader := flag.Int("kill", 0, "kill this process, and time the next write")
	flag.Parse()
	write := connect(*store, flag.Args(), *clients)
	if *leader == 0 {
		check(json.NewEncoder(os.Stdout).Encode(load(write, *clients, *writes)))
	} else {
		check(json.NewEncoder(os.Stdout).Encode(failover(write, *leader)))
	}
}
