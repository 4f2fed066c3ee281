// This program is the Go load of the bench. GoCallers.java builds and controls it.
//
// Each argument is one cluster: its endpoints, separated by commas. Each line of the input is a command:
//
//	put N C   starts N callers on C of the clients of each cluster; so do get, mix and
//	          increment. Without the numbers, it starts as many as -callers says, on all clients
//	fill N C  likewise, but the callers write each record once, and stop waits for that
//	delete N C  like fill, but they delete the second half of the records
//	measure   begins to count
//	progress  prints a line with the successful and the failed requests since the program began, and
//	          the nanoseconds of the longest time without a success since the last such line
//	stop      stops the callers, and prints a line for each cluster: the number of failed
//	          requests, and then the nanoseconds that each other request took
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	clientsPerNode   = 2
	sweepFailuresMax = 5
	counterSuffix    = "/n"
)

var (
	callersPerNode = flag.Int("callers", 32, "callers for each node")
	clients        = flag.Int("clients", 0, "clients for each cluster; 0 means two for each node")
	storeKind      = flag.String("store", "strong", "strong, available or etcd")
	keyspace       = flag.String("keyspace", "default", "Ringhold's keyspace")
	caCertFile     = flag.String("cacert", "", "turns TLS on for Ringhold")
	user           = flag.String("user", "", "Ringhold's user")
	passwordFile   = flag.String("password-file", "", "has the user's password")
	keys           = flag.Int("keys", 20000, "number of records")
	keyFormat      = flag.String("key-format", "%d", "makes a key of a record's number")
	scatter        = flag.Bool("scatter", false, "puts the keys of consecutive records far apart")
	valueBytes     = flag.Int("value-bytes", 256, "size of a value")
	counterEvery   = flag.Int("counter-every", 0, "fill writes a counter beside every so many records, for increment")
	increments     atomic.Int64
	firstFailure   sync.Once
	requests       progress
)

// progress counts the requests of all callers, so that it can be read while they run.
type progress struct {
	mutex             sync.Mutex
	succeeded, failed int
	lastSuccess       time.Time
	longestPause      time.Duration
}

func (p *progress) count(err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if err != nil {
		p.failed++
		return
	}
	now := time.Now()
	p.succeeded++
	p.longestPause = max(p.longestPause, now.Sub(p.lastSuccess))
	p.lastSuccess = now
}

// beginPause keeps the time in which no caller ran from counting as a pause.
func (p *progress) beginPause() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.lastSuccess = time.Now()
}

// report includes a pause that is not over yet.
func (p *progress) report() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	fmt.Println(p.succeeded, p.failed, max(p.longestPause, time.Since(p.lastSuccess)).Nanoseconds())
	p.longestPause = 0
}

func keyOf(record int) string {
	number := uint64(record)
	if *scatter {
		// An odd factor gives each record a different number, and 59 bits fit into 18 digits.
		number = number * 0x9E3779B97F4A7C15 % (1 << 59)
	}
	return fmt.Sprintf(*keyFormat, number)
}

// A caller sends its next request when the last one is answered.
type caller struct {
	store    store
	random   *rand.ChaCha8
	took     []time.Duration
	failures int
}

func (c *caller) request(workload string, record int) (err error) {
	defer func() { requests.count(err) }()
	if workload == "increment" {
		return c.incrementNext()
	}
	key := keyOf(record)
	if workload == "delete" {
		return c.delete(key)
	}
	if workload == "fill" && *counterEvery > 0 && record%*counterEvery == 0 {
		if err := c.store.put(key+counterSuffix, []byte("1")); err != nil {
			return err
		}
	}
	if workload == "put" || workload == "fill" || workload == "mix" && rand.IntN(2) == 0 {
		value := make([]byte, *valueBytes)
		c.random.Read(value)
		return c.store.put(key, value)
	}
	found, err := c.store.get(key)
	if err == nil && !found {
		return fmt.Errorf("lost: %s", key)
	}
	return err
}

func (c *caller) delete(key string) error {
	existed, err := c.store.(ringholdStore).keys.Delete(context.Background(), key)
	if err == nil && !existed {
		return fmt.Errorf("lost: %s", key)
	}
	return err
}

// incrementNext takes the counters in turn, because a random choice would often find one in the
// memtable.
func (c *caller) incrementNext() error {
	counters := (*keys-1) / *counterEvery + 1
	key := keyOf(int(increments.Add(1))%counters**counterEvery) + counterSuffix
	sum, err := c.store.(ringholdStore).keys.Increment(context.Background(), key, 1)
	if err == nil && sum < 2 {
		return fmt.Errorf("lost: %s", key)
	}
	return err
}

func (c *caller) loop(workload string, r *round) {
	for !r.over.Load() {
		began := time.Now()
		if err := c.request(workload, rand.IntN(*keys)); err != nil {
			c.failures++
			firstFailure.Do(func() { log.Print(err) })
		} else if r.measuring.Load() && !r.over.Load() {
			c.took = append(c.took, time.Since(began))
		}
	}
}

// sweep sends one request for every step-th record. It repeats one that fails, because a cluster
// that has just started may not serve yet.
func (c *caller) sweep(workload string, first, step int) {
	for record := first; record < *keys; {
		if err := c.request(workload, record); err == nil {
			record += step
		} else if c.failures++; c.failures > sweepFailuresMax {
			log.Fatal(err)
		} else {
			time.Sleep(time.Second)
		}
	}
}

// A round lasts from the start of the callers until they stop.
type round struct {
	measuring, over atomic.Bool
	callers         sync.WaitGroup
}

// A cluster keeps its clients from round to round, and gets new callers for each.
type cluster struct {
	nodes   int
	clients []store
	callers []*caller
}

// start spreads the callers evenly over the clients. A count of 0 means the default.
func start(workload string, count, clientCount int, clusters []*cluster) *round {
	r := &round{}
	requests.beginPause()
	for _, cluster := range clusters {
		cluster.callers = nil
		callers := cmp.Or(count, *callersPerNode*cluster.nodes)
		for i := range callers {
			var seed [32]byte
			binary.LittleEndian.PutUint64(seed[:], rand.Uint64())
			c := &caller{store: cluster.clients[i%cmp.Or(clientCount, len(cluster.clients))], random: rand.NewChaCha8(seed)}
			cluster.callers = append(cluster.callers, c)
			switch workload {
			case "fill":
				r.callers.Go(func() { c.sweep(workload, i, callers) })
			case "delete":
				r.callers.Go(func() { c.sweep(workload, *keys/2+i, callers) })
			default:
				r.callers.Go(func() { c.loop(workload, r) })
			}
		}
	}
	return r
}

func connect(endpoints []string) *cluster {
	open := openRinghold
	if *storeKind == "etcd" {
		open = openEtcd
	}
	connected := &cluster{nodes: len(endpoints)}
	for range cmp.Or(*clients, clientsPerNode*len(endpoints)) {
		client, err := open(endpoints)
		if err != nil {
			log.Fatal(err)
		}
		connected.clients = append(connected.clients, client)
	}
	return connected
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
	var clusters []*cluster
	for _, endpoints := range flag.Args() {
		clusters = append(clusters, connect(strings.Split(endpoints, ",")))
	}
	current := &round{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch command, argument, _ := strings.Cut(input.Text(), " "); command {
		case "put", "get", "mix", "increment", "fill", "delete":
			var count, clientCount int
			if _, err := fmt.Sscan(cmp.Or(argument, "0 0"), &count, &clientCount); err != nil {
				log.Fatal(err)
			}
			current = start(command, count, clientCount, clusters)
		case "measure":
			current.measuring.Store(true)
		case "progress":
			requests.report()
		case "stop":
			current.over.Store(true)
			current.callers.Wait()
			for _, cluster := range clusters {
				report(cluster.callers)
			}
		default:
			log.Fatalf("there is no command %q", command)
		}
	}
}
