// This program is the Go load of the bench's part "scaling". GoCallers.java builds it within the
// module of the client, and controls it.
//
// Each argument is one cluster: its endpoints, separated by commas. Each line of the input is a command:
//
//	put, get  starts the callers
//	measure   begins to count
//	stop      stops the callers, and prints a line for each cluster: the number of failed requests,
//	          and then the nanoseconds that each other request took
package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ringhold.io/ringhold"
)

const clientsPerNode = 2

var (
	callersPerNode = flag.Int("callers", 32, "callers for each node")
	keys           = flag.Int("keys", 20000, "number of records")
	keyFormat      = flag.String("key-format", "%d", "makes a key of a record's number")
	valueBytes     = flag.Int("value-bytes", 256, "size of a value")
	firstFailure   sync.Once
)

// A caller sends its next request when the last one is answered.
type caller struct {
	store    ringhold.Store[[]byte]
	random   *rand.ChaCha8
	took     []time.Duration
	failures int
}

func (c *caller) request(workload string) error {
	key := fmt.Sprintf(*keyFormat, rand.IntN(*keys))
	if workload == "put" {
		value := make([]byte, *valueBytes)
		c.random.Read(value)
		_, err := c.store.Put(context.Background(), key, value)
		return err
	}
	_, found, err := c.store.Get(context.Background(), key)
	if err == nil && !found {
		return fmt.Errorf("lost: %s", key)
	}
	return err
}

func (c *caller) loop(workload string, r *round) {
	c.took, c.failures = c.took[:0], 0
	for !r.over.Load() {
		began := time.Now()
		if err := c.request(workload); err != nil {
			c.failures++
			firstFailure.Do(func() { log.Print(err) })
		} else if r.measuring.Load() && !r.over.Load() {
			c.took = append(c.took, time.Since(began))
		}
	}
}

// A round lasts from the start of the callers until they stop.
type round struct {
	measuring, over atomic.Bool
	callers         sync.WaitGroup
}

func start(workload string, clusters [][]*caller) *round {
	r := &round{}
	for _, callers := range clusters {
		for _, c := range callers {
			r.callers.Go(func() { c.loop(workload, r) })
		}
	}
	return r
}

func connect(endpoints []string) []*caller {
	stores := make([]ringhold.Store[[]byte], clientsPerNode*len(endpoints))
	for i := range stores {
		client, err := ringhold.Connect(endpoints...)
		if err != nil {
			log.Fatal(err)
		}
		stores[i] = client.Keyspace("default").Bytes()
	}
	callers := make([]*caller, *callersPerNode*len(endpoints))
	for i := range callers {
		seed := [32]byte{byte(i), byte(i >> 8)}
		callers[i] = &caller{store: stores[i%len(stores)], random: rand.NewChaCha8(seed)}
	}
	return callers
}

func report(callers []*caller) {
	var failures int
	var times []byte
	for _, c := range callers {
		failures += c.failures
		for _, took := range c.took {
			times = fmt.Appendf(times, " %d", took.Nanoseconds())
		}
	}
	fmt.Printf("%d%s\n", failures, times)
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("bench: go: ")
	flag.Parse()
	var clusters [][]*caller
	for _, endpoints := range flag.Args() {
		clusters = append(clusters, connect(strings.Split(endpoints, ",")))
	}
	current := &round{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch command := input.Text(); command {
		case "put", "get":
			current = start(command, clusters)
		case "measure":
			current.measuring.Store(true)
		case "stop":
			current.over.Store(true)
			current.callers.Wait()
			for _, callers := range clusters {
				report(callers)
			}
		default:
			log.Fatalf("there is no command %q", command)
		}
	}
}
