package ringhold

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net"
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

const (
	// connectTimeMax limits the lookup, the connection and the handshake together.
	connectTimeMax = 20 * time.Second
	// connectingPatience is how long a call waits for a connection while only suspect nodes have one.
	connectingPatience = time.Second
	// A call that waits for a connection looks this often whether another node can take it.
	connectingPoll = 10 * time.Millisecond
	// A node may send this much of a stream before the client has read it.
	streamWindowBytes = 4 << 20
)

type node struct {
	address    string
	connection *grpc.ClientConn
	kv         api.KvClient
	streams    streamConnections
	opened     time.Time
	trial      time.Duration // the connection is not replaced before it has this age

	greeting chan struct{}          // is full while a call asks it for its cluster
	serves   atomic.Pointer[string] // the id of the cluster whose requests it may get
	foreign  atomic.Bool            // whether it has last answered for another cluster
	askAt    atomic.Int64           // when to ask it for the other nodes, in Unix milliseconds
	suspect  atomic.Bool            // It has failed to answer, and has not told its map since.
	probing  atomic.Bool

	pipelines sync.Map // It maps a pipelineKey to its *pipeline.
	rate      requestRate
}

func (n *node) isUsable() bool {
	return !n.foreign.Load() && n.connection.GetState() == connectivity.Ready
}

func (n *node) isResponsive() bool { return !n.suspect.Load() && n.isUsable() }

// nodes has the connections, and chooses whom to call if the [router] has no leader. Any node
// answers any request, so it stays with one until that fails.
type nodes struct {
	life      context.Context // the client's
	endpoints []string
	connectTo map[string]string
	start     string // The client turns to this random endpoint once it knows which cluster is meant.
	hasLogin  bool
	dialer    dialer
	options   []grpc.DialOption
	current   atomic.Pointer[node]
	reached   atomic.Bool // whether any node has ever been there

	mutex   sync.Mutex
	all     []*node
	members []string // the advertised addresses that the client may call
}

func newNodes(life context.Context, config Config, network network) (*nodes, error) {
	endpoints, err := config.addresses()
	if err != nil {
		return nil, err
	}
	credentials, err := config.credentials()
	if err != nil {
		return nil, err
	}
	n := &nodes{life: life, endpoints: endpoints, connectTo: config.ConnectTo, dialer: dialer{network: network}, options: append(credentials,
		grpc.WithDisableRetry(),
		// Even so, gRPC would send a message again if its stream is refused, which haproxy can do after
		// a node has applied it. Without a buffer, gRPC repeats only what it has not sent.
		grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(0)),
		// To size the windows by itself, gRPC would send the node a ping after almost every answer.
		grpc.WithStaticStreamWindowSize(streamWindowBytes),
		grpc.WithStaticConnWindowSize(4*streamWindowBytes),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		// By default gRPC would shun a restarted node for up to two minutes.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: connectTimeMax,
		}),
	)}
	n.start, n.hasLogin = endpoints[rand.N(len(endpoints))], config.hasLogin()
	if err := n.keep(nil); err != nil {
		n.close()
		return nil, err
	}
	n.current.Store(n.all[0])
	return n, nil
}

func (n *nodes) isEndpoint(candidate *node) bool {
	return slices.Contains(n.endpoints, candidate.address)
}

func (n *nodes) where(matches func(*node) bool) []*node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(n.all), func(each *node) bool { return !matches(each) })
}

// at returns nil for an address that the client may not call.
func (n *nodes) at(address string) *node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if i := slices.IndexFunc(n.all, func(each *node) bool { return each.address == address }); i >= 0 {
		return n.all[i]
	}
	return nil
}

// heardFrom notes that a node has told its map. The first map is asked of the endpoints in their
// order, so that chance does not choose the cluster if one of them is mistaken.
func (n *nodes) heardFrom(from *node, answer *api.ClusterMapResponse) {
	from.suspect.Store(false)
	// An endpoint that is not on the map may belong to another cluster, which is too old to tell its id.
	if !n.reached.Swap(true) && listsAddress(answer, n.start) {
		if start := n.at(n.start); !start.suspect.Load() {
			n.current.Store(start)
		}
	}
}

func listsAddress(answer *api.ClusterMapResponse, address string) bool {
	return slices.ContainsFunc(answer.Nodes, func(member *api.ClusterMapResponse_Node) bool { return member.Address == address })
}

// keep makes the endpoints and these members the nodes that the client knows.
func (n *nodes) keep(members []string) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.members = members
	addresses := slices.Concat(n.endpoints, members)
	n.remove(func(known *node) bool { return !slices.Contains(addresses, known.address) })
	for _, address := range addresses {
		if n.life.Err() != nil || slices.ContainsFunc(n.all, func(known *node) bool { return known.address == address }) {
			continue
		}
		added, err := n.open(address, usualPatience)
		if err != nil {
			return err
		}
		n.all = append(n.all, added)
	}
	return nil
}

// forget drops a node that is no endpoint, until a map names it again.
func (n *nodes) forget(learned *node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.remove(func(known *node) bool { return known == learned })
}

// remove needs the mutex. It never removes the first node, which is an endpoint.
func (n *nodes) remove(isGone func(*node) bool) {
	for _, each := range n.all {
		if isGone(each) {
			n.current.CompareAndSwap(each, n.all[0])
			go n.closeLater(each)
		}
	}
	n.all = slices.DeleteFunc(n.all, isGone)
}

// closeLater lets the attempts that are under way get their answers.
func (n *nodes) closeLater(old *node) {
	sleep(n.life, 3*usualPatience)
	old.streams.close()
}

func (n *nodes) open(address string, trial time.Duration) (*node, error) {
	target := cmp.Or(n.connectTo[address], address)
	options := append(slices.Clone(n.options), grpc.WithAuthority(address))
	opened := &node{address: address, opened: time.Now(), trial: trial, greeting: make(chan struct{}, 1)}
	// Only gRPC's own dialer follows HTTPS_PROXY. The proxy then looks the name up.
	if !n.dialer.hasProxy(target) {
		options = append(options, grpc.WithContextDialer(func(ctx context.Context, target string) (net.Conn, error) {
			if !n.isEndpoint(opened) {
				opened.serves.Store(nil) // Another cluster may have taken over the address.
			}
			return n.dialer.connect(ctx, target)
		}))
	}
	opened.streams.connect = func() (*grpc.ClientConn, error) { return grpc.NewClient("passthrough:///"+target, options...) }
	connection, err := opened.streams.connect()
	opened.streams.all = []*streamConnection{{ClientConn: connection}}
	opened.connection, opened.kv = connection, api.NewKvClient(connection)
	return opened, err
}

// choose returns the current node, or another one while that has no connection.
// A firewall can drop all packets to the members, and let only those to an endpoint through.
func (n *nodes) choose(ctx context.Context) *node {
	for began := time.Now(); ; {
		chosen := n.current.Load()
		state := chosen.connection.GetState()
		if state == connectivity.Ready || ctx.Err() != nil {
			return chosen
		}
		chosen.connection.Connect()
		isConnecting := state == connectivity.Idle || state == connectivity.Connecting
		if others := n.where((*node).isResponsive); len(others) > 0 && n.reached.Load() {
			other := others[rand.N(len(others))]
			if !isConnecting {
				n.current.CompareAndSwap(chosen, other)
			}
			return other
		}
		if !isConnecting {
			return chosen
		}
		limited, cancel := context.WithTimeout(ctx, connectingPoll)
		chosen.connection.WaitForStateChange(limited, state)
		cancel()
		// Before the first answer, a slow first endpoint keeps its turn to name the cluster.
		mayLeave := time.Since(began) >= connectingPatience && (n.reached.Load() || chosen.address != n.endpoints[0])
		if usable := n.where((*node).isUsable); mayLeave && len(usable) > 0 {
			n.current.CompareAndSwap(chosen, usable[0])
		}
	}
}

// leave turns to the next node. It prefers a connected one, because trying those that are down in
// turn would use up the deadline.
func (n *nodes) leave(failed *node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	at := slices.Index(n.all, failed)
	isAlternative := func(other *node) bool { return other != failed && other.isUsable() }
	// Such an address can be a load balancer or a name of several nodes, where only a new connection leads to another node.
	mayBeShared := len(n.all) == 1 || !slices.Contains(n.members, failed.address)
	if at >= 0 && mayBeShared && !slices.ContainsFunc(n.all, isAlternative) {
		n.all[at] = n.reopened(failed)
	}
	order := slices.Concat(n.all[at+1:], n.all[:at+1])
	for _, each := range order {
		each.connection.Connect()
	}
	n.current.CompareAndSwap(failed, order[max(slices.IndexFunc(order, isAlternative), 0)])
}

// reopened returns the node with a new connection, if the present one has had its time.
func (n *nodes) reopened(old *node) *node {
	if n.life.Err() != nil || time.Since(old.opened) < old.trial {
		return old
	}
	trial := usualPatience
	// On a slow network no connection would ever be finished if each got the same time.
	if old.serves.Load() == nil && old.connection.GetState() != connectivity.TransientFailure {
		trial = min(2*old.trial, connectTimeMax)
	}
	fresh, err := n.open(old.address, trial)
	if err != nil {
		return old
	}
	go n.closeLater(old)
	return fresh
}

// areWrong reports whether the endpoints are more likely mistaken than restarting.
func (n *nodes) areWrong(absent map[string]bool) bool {
	return !n.reached.Load() && !slices.ContainsFunc(n.endpoints, func(address string) bool { return !absent[address] })
}

func (n *nodes) close() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, each := range n.all {
		each.streams.close()
	}
}
