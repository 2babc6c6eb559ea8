// Reads or writes with etcd's own client, one request at a time on each connection. Prints an empty
// line when the measurement begins, and then the requests per second.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const keyCount = 1000

var value = strings.Repeat("x", 100)

func main() {
	endpoints := flag.String("endpoints", "", "addresses of the members, with commas")
	connections := flag.Int("connections", 50, "number of clients; each has one member")
	seconds := flag.Float64("seconds", 8, "measured time, after one second of warm-up")
	serializable := flag.Bool("serializable", false, "read without asking a quorum")
	writes := flag.Bool("writes", false, "replace values instead of reading them")
	identity := flag.String("identity", "", "for TLS: a PEM file with key and certificate")
	authority := flag.String("authority", "", "for TLS: a PEM file with the servers' authority")
	flag.Parse()

	members := strings.Split(*endpoints, ",")
	var options []clientv3.OpOption
	if *serializable {
		options = append(options, clientv3.WithSerializable())
	}
	security := loadTLS(*identity, *authority)
	fill(connect(members[0], security))
	var requests atomic.Int64
	for i := range *connections {
		client := connect(members[i%len(members)], security)
		go func() {
			for {
				if *writes {
					write(context.Background(), client, rand.IntN(keyCount))
					requests.Add(1)
				} else {
					requests.Add(read(client, rand.IntN(keyCount), options))
				}
			}
		}()
	}
	time.Sleep(time.Second)
	fmt.Println()
	before, start := requests.Load(), time.Now()
	time.Sleep(time.Duration(*seconds * float64(time.Second)))
	fmt.Println(float64(requests.Load()-before) / time.Since(start).Seconds())
}

// loadTLS returns nil without an identity.
func loadTLS(identity, authority string) *tls.Config {
	if identity == "" {
		return nil
	}
	own, err := tls.LoadX509KeyPair(identity, identity)
	if err != nil {
		log.Fatalf("Cannot read the identity: %v", err)
	}
	trusted, err := os.ReadFile(authority)
	if err != nil {
		log.Fatalf("Cannot read the authority: %v", err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(trusted)
	return &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: roots}
}

func connect(endpoint string, security *tls.Config) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, TLS: security})
	if err != nil {
		log.Fatalf("Cannot connect to %s: %v", endpoint, err)
	}
	return client
}

// fill writes all keys. It waits until the members have a leader.
func fill(client *clientv3.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for i := range keyCount {
		write(ctx, client, i)
	}
}

func write(ctx context.Context, client *clientv3.Client, index int) {
	if _, err := client.Put(ctx, key(index), value); err != nil {
		log.Fatalf("Cannot write: %v", err)
	}
}

// read returns the number of keys that it has found.
func read(client *clientv3.Client, index int, options []clientv3.OpOption) int64 {
	reply, err := client.Get(context.Background(), key(index), options...)
	if err != nil {
		log.Fatalf("Cannot read: %v", err)
	}
	return reply.Count
}

func key(index int) string {
	return fmt.Sprintf("/bench/%d", index)
}
