package ringhold

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

const (
	sharedRequestsMax     = 256
	sharedRequestBytesMax = 16 << 10
	// Requests gather behind an open call for a time between these two.
	gatherMin = time.Millisecond
	gatherMax = 50 * time.Millisecond
)

// A pipeline lets small requests to one node share calls, because a call costs the node more than
// such a request does. While one call is open, the requests for the next one gather.
type pipeline struct {
	life       context.Context // It ends with the client, and has the headers of the calls.
	connection *grpc.ClientConn

	mutex         sync.Mutex
	queue         []*sharedRequest
	running       bool
	fastest       time.Duration // No call has had its first answer sooner.
	delay         time.Duration // Recent calls have taken this much longer than the fastest.
	unsupportedAt time.Time
}

// A pipelineKey is what the requests of a call have in common. Reads are apart from writes, so
// that they do not wait for a disk.
type pipelineKey struct {
	clusterID     string
	direct, reads bool
}

// share makes an attempt in a shared call. After errUnshared, the request needs a call of its own.
func (c *Client) share(ctx context.Context, to *node, effect effect, one *api.PipelineRequest_One) outcome {
	headers, _ := metadata.FromOutgoingContext(ctx)
	key := pipelineKey{reads: effect == reads}
	for name, values := range headers {
		switch {
		case name == clusterHeader && len(values) == 1:
			key.clusterID = values[0]
		case name == noForwardHeader:
			key.direct = true
		default: // The program's own headers are meant for this request only.
			return outcome{err: errUnshared}
		}
	}
	// The request is encoded here, because a caller who has given up may reuse its buffers, and
	// because one request that cannot be encoded must not fail the others.
	encoded, err := proto.Marshal(&api.PipelineRequest{Requests: []*api.PipelineRequest_One{one}})
	if err != nil {
		return outcome{err: errUnshared}
	}
	p, exists := to.pipelines.Load(key)
	if !exists {
		p, _ = to.pipelines.LoadOrStore(key, &pipeline{life: metadata.NewOutgoingContext(c.life, headers), connection: to.connection})
	}
	deadline, _ := ctx.Deadline()
	request := &sharedRequest{encoded: encoded, deadline: deadline, outcome: make(chan outcome, 1), left: make(chan struct{})}
	if !p.(*pipeline).offer(request) {
		return outcome{err: errUnshared}
	}
	return request.await(ctx)
}

// offer refuses a request that has no time to wait, and all requests while the node is too old for shared calls.
func (p *pipeline) offer(request *sharedRequest) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if time.Until(request.deadline) < 2*p.gatherTime() || time.Since(p.unsupportedAt) < time.Minute {
		return false
	}
	p.queue = append(p.queue, request)
	if !p.running {
		p.running = true
		go p.run()
	}
	return true
}

// gatherTime grows with the load of the node, but not with its distance. It needs the mutex.
func (p *pipeline) gatherTime() time.Duration { return min(gatherMin+3*p.delay, gatherMax) }

// run sends what has gathered until nothing is left. It does not wait long for a call, in which a
// write may be blocked by a lock.
func (p *pipeline) run() {
	for {
		runtime.Gosched() // Callers that have just been answered are about to make their next requests.
		requests, limit := p.take()
		if len(requests) == 0 {
			return
		}
		groups := groupByDeadline(requests, time.Now())
		ended := make(chan struct{}, len(groups))
		for _, group := range groups {
			go func() {
				p.call(group)
				ended <- struct{}{}
			}()
		}
		select {
		case <-ended:
		case <-time.After(limit):
		}
	}
}

func (p *pipeline) take() (requests []*sharedRequest, limit time.Duration) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	requests, p.queue, p.running = p.queue, nil, len(p.queue) > 0
	return requests, p.gatherTime()
}

// groupByDeadline puts the earliest deadline first in each group. The call gets that deadline, so the
// node can tell every caller in time that nothing was applied. No attempt loses more than an eighth of its time.
func groupByDeadline(requests []*sharedRequest, now time.Time) (groups [][]*sharedRequest) {
	slices.SortFunc(requests, func(a, b *sharedRequest) int { return a.deadline.Compare(b.deadline) })
	for len(requests) > 0 {
		latest, size := requests[0].deadline.Add(requests[0].deadline.Sub(now)/8), 1
		for size < min(len(requests), sharedRequestsMax) && !requests[size].deadline.After(latest) {
			size++
		}
		groups, requests = append(groups, requests[:size]), requests[size:]
	}
	return groups
}

func (p *pipeline) noteFirstAnswer(after time.Duration) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.fastest == 0 || after < p.fastest {
		p.fastest = after
	}
	// One call that has waited for a lock must not make the node look busy.
	p.delay += (min(after-p.fastest, 2*p.gatherTime()) - p.delay) / 8
}

func (p *pipeline) noteUnsupported() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.unsupportedAt = time.Now()
}
