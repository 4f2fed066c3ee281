// Package ringhold is the Go client of Ringhold, a strongly consistent key-value store.
//
//	client, err := ringhold.Connect("localhost:7400")
//	...
//	sessions := client.Keyspace("default").Prefix("session/").Strings()
//	version, err := sessions.Put(ctx, "ada", "cart=3", ringhold.TTL(30*time.Minute))
//
// Reads are linearizable. A call is retried on other nodes until its context ends, and a write is
// applied once however often it is sent. A failed call returns an [*Error].
package ringhold

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

// closePatience leaves time for a second node if the first is silent.
const closePatience = usualPatience + 2*time.Second

// A Client calls one cluster. It is safe for concurrent use, and a program needs only one.
type Client struct {
	nodes        *nodes
	cluster      cluster
	releases     releases
	timeout      time.Duration
	underWay     atomic.Int32 // It counts the attempts that could share a call.
	readBarrier  barrier
	writeBarrier barrier
	// A request for a lock stays open for seconds, and must not make shards keep the answers to writes.
	writes, locks requestIDs
	life          context.Context
	end           context.CancelFunc
}

// Connect makes a client for nodes at HOST:PORT, without TLS. Only if there are no endpoints, it
// uses [FromEnvironment] instead. So a token never goes to another cluster by accident.
func Connect(endpoints ...string) (*Client, error) {
	if len(endpoints) == 0 {
		return FromEnvironment().Connect()
	}
	return Config{Endpoints: endpoints}.Connect()
}

// Connect checks the settings and their files. The first call opens the connection.
func (c Config) Connect() (*Client, error) { return c.connect(systemNetwork()) }

func (c Config) connect(network network) (*Client, error) {
	if c.Timeout < 0 {
		return nil, refusal(Usage, "the Timeout is %v, so every call would fail; give a positive one, or zero for 10 s", c.Timeout)
	}
	life, end := context.WithCancel(context.Background())
	nodes, err := newNodes(life, c, network)
	if err != nil {
		end()
		return nil, &Error{Kind: ErrRefused, Reason: Usage, Message: fmt.Sprint("cannot connect: ", err), cause: err}
	}
	client := &Client{nodes: nodes, timeout: cmp.Or(c.Timeout, 10*time.Second), life: life, end: end}
	client.cluster = cluster{nodes: nodes, witnesses: map[string]bool{}, locks: map[*Lock]bool{}}
	client.cluster.router = router{cluster: &client.cluster, refusals: map[int]shardRefusal{}}
	client.releases.open, client.releases.beginClose = context.WithCancel(life)
	return client, nil
}

// Close releases the client's locks and snapshots, and ends all calls, watches and mirrors. It waits
// at most 5 s for the cluster. A lock that it could not release ends after its time to live.
func (c *Client) Close() error {
	if c == nil || c.nodes == nil {
		return errNotConnected
	}
	c.releases.close(closePatience)
	c.end()
	c.nodes.close()
	return nil
}

// Must returns value, or panics with err. It is for short programs and tests.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
