package ringhold

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ringhold.io/ringhold/internal/api"
)

const clusterHeader = "ringhold-cluster-id"

const endpointCheckInterval = 10 * time.Second

// A cluster knows which cluster the endpoints lead to, and which nodes belong to it. docs/reference/client-protocol.md
// has the rules.
type cluster struct {
	nodes  *nodes
	router router
	known  atomic.Value // the id, which changes only under the mutex

	displaced atomic.Bool // when last asked, the endpoints had left for a cluster that is no recovery of this one

	mutex     sync.Mutex
	witnesses map[string]bool // the endpoints that have answered with this id
	direct    map[string]bool // the members that no tunnel seems to hide
	locks     map[*Lock]bool  // those that are lost if the cluster changes
	poll      chan struct{}   // is closed when the endpoints have been asked; nil if nobody asks them
}

// id is empty until an endpoint has told one. Older nodes tell none.
func (c *cluster) id() string {
	id, _ := c.known.Load().(string)
	return id
}

func (c *cluster) includes(n *node) (id string, included bool) {
	id, served := c.id(), n.serves.Load()
	return id, served != nil && *served == id
}

// track ends a lock as soon as the client leaves its cluster, until untrack is called.
func (c *cluster) track(lock *Lock) (untrack func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if operationOf(lock.calls).refusalIn(c.id()) != nil {
		lock.end()
	}
	c.locks[lock] = true
	return func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		delete(c.locks, lock)
	}
}

// greet returns the id that a request to the node must name, or why it must not get the request.
// Once a minute it also asks the node for the members.
func (c *cluster) greet(ctx context.Context, to *node) (string, *failure) {
	if _, included := c.includes(to); included {
		now, due := time.Now(), to.askAt.Load()
		if now.UnixMilli() >= due && to.askAt.CompareAndSwap(due, now.Add(time.Second).UnixMilli()) {
			c.ask(ctx, to) // if this fails, the request that follows will tell what is wrong
		}
	}
	if id, included := c.includes(to); included {
		return id, nil
	}
	select {
	case to.greeting <- struct{}{}:
		defer func() { <-to.greeting }()
	case <-ctx.Done(): // the question below then fails at once
	}
	if id, included := c.includes(to); included {
		return id, nil
	}
	other, failed := c.ask(ctx, to)
	if failed == nil && to.foreign.Load() && c.nodes.isEndpoint(to) {
		select {
		case <-c.pollEndpoints():
		case <-ctx.Done():
		}
	}
	if id, included := c.includes(to); included {
		return id, nil
	}
	if failed == nil {
		message := fmt.Sprintf("%s is not known to be a node of the cluster %s; check the endpoints", to.address, c.id())
		failed = &failure{verdict: notNow, reason: WrongCluster, message: message, metadata: map[string]string{"cluster_id": other.ClusterId}}
		if c.displaced.Load() && c.nodes.isEndpoint(to) {
			failed.verdict = refused
			failed.message = fmt.Sprintf("%s leads to another cluster, which is no recovery of this client's cluster %s; nothing was read or changed there. "+
				"Check the endpoints and the disks of the nodes. If the other cluster is meant, connect a new client", to.address, c.id())
		}
	}
	// A refusal at a learned address may come from a stranger, so it does not end the call.
	if !c.nodes.isEndpoint(to) && (failed.verdict == refused || failed.reason == WrongCluster || failed.reason == "NOT_RINGHOLD") {
		c.nodes.forget(to)
		failed.verdict = notNow
	}
	return "", failed
}

// ask gets the map of a node, and notes what it shows.
func (c *cluster) ask(ctx context.Context, from *node) (*api.ClusterMapResponse, *failure) {
	answer, failed := c.mapAt(ctx, from)
	if failed != nil {
		return nil, failed
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.note(from, answer)
	c.nodes.heardFrom(from, answer)
	return answer, nil
}

func (c *cluster) isDirect(n *node) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.direct[n.address]
}

// note needs the mutex.
func (c *cluster) note(from *node, answer *api.ClusterMapResponse) {
	isEndpoint := c.nodes.isEndpoint(from)
	if isEndpoint && c.id() == "" && answer.ClusterId != "" {
		c.known.Store(answer.ClusterId)
		go c.checkEndpoints()
	}
	id := c.id()
	// Without two ids to compare, the client calls only addresses that no tunnel can have confused.
	hasIDs := id != "" && answer.ClusterId != ""
	belongs := hasIDs && answer.ClusterId == id || !hasIDs && (isEndpoint || c.direct[from.address])
	if from.foreign.Store(!belongs); !belongs {
		from.serves.Store(nil)
		return
	}
	from.serves.Store(&id)
	if isEndpoint && hasIDs {
		c.witnesses[from.address] = true
		c.displaced.Store(false)
	}
	atOwnAddress := (isEndpoint || c.direct[from.address]) && c.nodes.connectTo[from.address] == "" && listsAddress(answer, from.address)
	var members []string
	c.direct = map[string]bool{}
	for _, member := range answer.Nodes {
		c.direct[member.Address] = atOwnAddress || c.nodes.connectTo[member.Address] != ""
		if hasIDs || c.direct[member.Address] {
			members = append(members, member.Address)
		}
	}
	if c.nodes.keep(members) == nil {
		from.askAt.Store(time.Now().Add(time.Minute).UnixMilli())
	}
	c.router.learn(newShardMap(id, answer))
}

// checkEndpoints asks an endpoint for its cluster now and then, until the client is closed. Requests
// go to the leaders, so they would not show that the endpoints lead to another cluster.
func (c *cluster) checkEndpoints() {
	for life := c.nodes.life; ; {
		if sleep(life, endpointCheckInterval); life.Err() != nil {
			return
		}
		ctx, cancel := context.WithTimeout(life, usualPatience)
		if witness := c.anyWitness(); witness != nil {
			if _, failed := c.ask(ctx, witness); failed == nil && witness.foreign.Load() {
				c.pollEndpoints()
			}
		}
		cancel()
	}
}

// anyWitness returns an endpoint that has answered for this cluster, if possible a connected one.
func (c *cluster) anyWitness() *node {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	witnesses := c.nodes.where(func(n *node) bool { return c.witnesses[n.address] && n.isResponsive() })
	if len(witnesses) == 0 {
		witnesses = c.nodes.where(func(n *node) bool { return c.witnesses[n.address] })
	}
	if len(witnesses) == 0 {
		return nil
	}
	return witnesses[rand.N(len(witnesses))]
}

// pollEndpoints runs apart from the call, whose short deadline could make a healthy endpoint look silent.
func (c *cluster) pollEndpoints() <-chan struct{} {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.poll == nil {
		c.poll = make(chan struct{})
		go c.followEndpoints()
	}
	return c.poll
}

// followEndpoints changes to a recovery of the cluster if the endpoints lead there now.
func (c *cluster) followEndpoints() {
	ctx, cancel := context.WithTimeout(c.nodes.life, usualPatience)
	defer cancel()
	endpoints := c.nodes.where(c.nodes.isEndpoint)
	answers, recoveries := make([]*api.ClusterMapResponse, len(endpoints)), make([]string, len(endpoints))
	mayBeOurs := func(answer *api.ClusterMapResponse) bool {
		return answer != nil && (answer.ClusterId == c.id() || answer.ClusterId == "")
	}
	var questions sync.WaitGroup
	for i, endpoint := range endpoints {
		questions.Go(func() {
			if answers[i], _ = c.ask(ctx, endpoint); answers[i] != nil && !mayBeOurs(answers[i]) {
				var known bool
				if recoveries[i], known = recoveredAs(ctx, endpoint, c.id()); !known {
					answers[i] = nil
				}
			}
		})
	}
	questions.Wait()

	c.mutex.Lock()
	defer c.mutex.Unlock()
	defer close(c.poll)
	c.poll = nil
	// One mistaken endpoint must not take the client away while the right ones are down.
	haveLeft := !slices.Contains(answers, nil)
	for i, answer := range answers {
		haveLeft = haveLeft || answer != nil && c.witnesses[endpoints[i].address]
	}
	haveLeft = haveLeft && !slices.ContainsFunc(answers, mayBeOurs)
	recovered := cmp.Or(recoveries...)
	if c.displaced.Store(haveLeft && recovered == ""); !haveLeft || recovered == "" {
		return
	}
	for lock := range c.locks {
		lock.end()
	}
	c.known.Store(recovered)
	clear(c.witnesses)
	for i, endpoint := range endpoints {
		if answers[i] != nil {
			c.note(endpoint, answers[i])
		}
	}
}
