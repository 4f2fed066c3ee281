package ringhold

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/keepalive"

	"ringhold.io/ringhold/internal/api"
)

type node struct {
	address    string
	connection *grpc.ClientConn
	kv         api.KvClient
	opened     time.Time
	askAt      atomic.Int64 // when to ask it for the other nodes, in Unix milliseconds
}

// nodes chooses whom to call. Any node answers any request, so it stays with one until that fails.
type nodes struct {
	life      context.Context // the client's
	endpoints []string
	connectTo map[string]string
	options   []grpc.DialOption
	current   atomic.Pointer[node]
	reached   atomic.Bool // whether any node has ever been there

	mutex sync.Mutex
	all   []*node
}

func newNodes(life context.Context, config Config, options []grpc.DialOption) (*nodes, error) {
	endpoints, err := config.addresses()
	if err != nil {
		return nil, err
	}
	credentials, err := config.credentials()
	if err != nil {
		return nil, err
	}
	n := &nodes{life: life, endpoints: endpoints, connectTo: config.ConnectTo, options: append(slices.Concat(options, credentials),
		grpc.WithDisableRetry(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		// By default gRPC would shun a restarted node for up to two minutes.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: 5 * time.Second,
		}),
	)}
	if err := n.keep(endpoints); err != nil {
		n.close()
		return nil, err
	}
	n.current.Store(n.all[0])
	return n, nil
}

// discover asks a node for the members, unless it has told them lately.
func (n *nodes) discover(ctx context.Context, from *node) {
	now, due := time.Now(), from.askAt.Load()
	if now.UnixMilli() < due || !from.askAt.CompareAndSwap(due, now.Add(time.Second).UnixMilli()) {
		return
	}
	cluster, err := from.kv.ClusterMap(ctx, &api.ClusterMapRequest{})
	if err != nil {
		return // the call that follows will tell what is wrong
	}
	n.reached.Store(true)
	addresses := append(slices.Clone(n.endpoints), from.address)
	// On our side of a tunnel the members' addresses can lead to another cluster, even of the same name.
	direct := n.connectTo[from.address] == "" &&
		slices.ContainsFunc(cluster.Nodes, func(member *api.ClusterMapResponse_Node) bool { return member.Address == from.address })
	for _, member := range cluster.Nodes {
		if direct || n.connectTo[member.Address] != "" {
			addresses = append(addresses, member.Address)
		}
	}
	if n.keep(addresses) == nil {
		from.askAt.Store(now.Add(time.Minute).UnixMilli())
	}
}

func (n *nodes) keep(addresses []string) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.all = slices.DeleteFunc(n.all, func(known *node) bool {
		gone := !slices.Contains(addresses, known.address)
		if gone {
			known.connection.Close()
		}
		return gone
	})
	for _, address := range addresses {
		if n.life.Err() != nil || slices.ContainsFunc(n.all, func(known *node) bool { return known.address == address }) {
			continue
		}
		added, err := n.open(address)
		if err != nil {
			return err
		}
		n.all = append(n.all, added)
	}
	return nil
}

func (n *nodes) open(address string) (*node, error) {
	// With passthrough each new connection looks the name up, and so finds a pod that has moved.
	target := "passthrough:///" + cmp.Or(n.connectTo[address], address)
	connection, err := grpc.NewClient(target, append(slices.Clone(n.options), grpc.WithAuthority(address))...)
	return &node{address: address, connection: connection, kv: api.NewKvClient(connection), opened: time.Now()}, err
}

// leave turns to the next node. It prefers a connected one, because trying those that are down in
// turn would use up the deadline.
func (n *nodes) leave(failed *node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	// A single address can be a load balancer, where only a new connection leads to another node.
	if n.life.Err() == nil && len(n.all) == 1 && n.all[0] == failed && time.Since(failed.opened) >= usualPatience {
		if fresh, err := n.open(failed.address); err == nil {
			n.all[0] = fresh
			go func() {
				sleep(n.life, 3*usualPatience) // other attempts may still get their answers
				failed.connection.Close()
			}()
		}
	}
	after := slices.Index(n.all, failed) + 1
	order := slices.Concat(n.all[after:], n.all[:after])
	for _, each := range order {
		each.connection.Connect()
	}
	ready := slices.IndexFunc(order, func(other *node) bool {
		return other != failed && other.connection.GetState() == connectivity.Ready
	})
	n.current.CompareAndSwap(failed, order[max(ready, 0)])
}

// areWrong reports whether the endpoints are more likely mistaken than restarting.
func (n *nodes) areWrong(absent map[string]bool) bool {
	return !n.reached.Load() && !slices.ContainsFunc(n.endpoints, func(address string) bool { return !absent[address] })
}

func (n *nodes) close() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, each := range n.all {
		each.connection.Close()
	}
}
