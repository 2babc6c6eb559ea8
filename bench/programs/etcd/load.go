// Reads from etcd with its own client, one request at a time on each connection, and prints the
// reads per second.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const keyCount = 1000

func main() {
	endpoints := flag.String("endpoints", "", "addresses of the members, with commas")
	connections := flag.Int("connections", 50, "number of clients; each has one member")
	seconds := flag.Float64("seconds", 8, "measured time, after one second of warm-up")
	serializable := flag.Bool("serializable", false, "read without asking a quorum")
	flag.Parse()

	members := strings.Split(*endpoints, ",")
	var options []clientv3.OpOption
	if *serializable {
		options = append(options, clientv3.WithSerializable())
	}
	fill(connect(members[0]))
	var reads atomic.Int64
	for i := range *connections {
		client := connect(members[i%len(members)])
		go func() {
			for {
				reply, err := client.Get(context.Background(), key(rand.IntN(keyCount)), options...)
				if err != nil {
					log.Fatalf("Cannot read: %v", err)
				}
				reads.Add(reply.Count)
			}
		}()
	}
	time.Sleep(time.Second)
	before, start := reads.Load(), time.Now()
	time.Sleep(time.Duration(*seconds * float64(time.Second)))
	fmt.Println(float64(reads.Load()-before) / time.Since(start).Seconds())
}

func connect(endpoint string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}})
	if err != nil {
		log.Fatalf("Cannot connect to %s: %v", endpoint, err)
	}
	return client
}

// fill writes values of 100 bytes. It waits until the members have a leader.
func fill(client *clientv3.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for i := range keyCount {
		if _, err := client.Put(ctx, key(i), strings.Repeat("x", 100)); err != nil {
			log.Fatalf("Cannot write: %v", err)
		}
	}
}

func key(index int) string {
	return fmt.Sprintf("/bench/%d", index)
}
