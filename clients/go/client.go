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
	"time"

	"google.golang.org/grpc"
)

// A Client calls one cluster. It is safe for concurrent use, and a program needs only one.
type Client struct {
	nodes   *nodes
	timeout time.Duration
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
func (c Config) Connect() (*Client, error) { return c.connect() }

func (c Config) connect(options ...grpc.DialOption) (*Client, error) {
	life, end := context.WithCancel(context.Background())
	nodes, err := newNodes(life, c, options)
	if err != nil {
		end()
		return nil, &Error{Kind: ErrRefused, Reason: Usage, Message: fmt.Sprint("cannot connect: ", err), cause: err}
	}
	return &Client{nodes: nodes, timeout: cmp.Or(c.Timeout, 10*time.Second), life: life, end: end}, nil
}

// Close ends all calls and watches. Locks that are still held end after their time to live.
func (c *Client) Close() error {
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
