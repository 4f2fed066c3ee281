package ringhold

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"

	"ringhold.io/ringhold/internal/api"
)

// How long an attempt waits for a node.
const (
	usualPatience = 3 * time.Second
	longPatience  = 7 * time.Second // for requests that visit many keys, and for streams
)

// requestBytesMax is what a node takes.
const requestBytesMax = 8 << 20

type effect int

const (
	reads          effect = iota
	writesOnce            // it has an identity
	writesEachTime        // a retry would be another write
)

// A policy says how a request is retried.
type policy struct {
	effect   effect
	patience time.Duration // zero: usualPatience, and more after a timeout
	grace    time.Duration // added to the client's timeout
	first    *node         // nil: the current node
}

// retry makes attempts until one is answered or refused, or time is up. Once an attempt may have
// been applied, every end but the shard's own answer is indeterminate.
func (c *Client) retry(ctx context.Context, p policy, attempt func(context.Context, *node) (sent bool, err error)) error {
	ctx, cancel := withDeadline(ctx, c.timeout+p.grace)
	defer cancel()
	last := failure{reason: "INTERRUPTED", message: "the context ended before the request was sent"}
	var doubt *failure
	var pauses pauses
	missing := map[string]bool{}
	patience := usualPatience
	for to := cmp.Or(p.first, c.nodes.current.Load()); ctx.Err() == nil && c.life.Err() == nil; to = c.nodes.current.Load() {
		limited, cancel := context.WithTimeout(ctx, cmp.Or(p.patience, patience))
		c.nodes.discover(limited, to)
		sent, err := attempt(limited, to)
		cancel()
		if err == nil {
			c.nodes.reached.Store(true)
			return nil
		}
		last = diagnose(err, sent, to.address)
		switch {
		case last.verdict == refused && (doubt == nil || last.isJudged()):
			return last.as(ErrRefused, nil)
		case last.verdict == refused:
			return last.as(ErrIndeterminate, nil)
		case last.verdict == inDoubt && p.effect != reads:
			doubt = new(last)
		}
		// A quota, a locked key, or a caller who gives up, says nothing against the node.
		if last.reason != "QUOTA_EXCEEDED" && last.reason != "LOCKED" && !errors.Is(ctx.Err(), context.Canceled) {
			c.nodes.leave(to)
		}
		missing[to.address] = last.verdict == absent
		if last.verdict == unable || c.nodes.areWrong(missing) || doubt != nil && p.effect == writesEachTime {
			break
		}
		if last.reason == "TIMEOUT" {
			// A slow cluster needs longer attempts, but one usual attempt must remain for another node.
			deadline, _ := ctx.Deadline()
			patience = min(max(time.Until(deadline)-usualPatience, usualPatience), 3*usualPatience)
		}
		sleep(ctx, pauses.next(last.retryAfter))
	}
	if doubt != nil {
		return doubt.as(ErrIndeterminate, ctx.Err())
	}
	if c.life.Err() != nil {
		last = failure{reason: "CLOSED", message: "the client is closed; connect a new one"}
	}
	return last.as(ErrUnavailable, ctx.Err())
}

func withDeadline(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if _, has := ctx.Deadline(); has {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, timeout)
}

type method[Q, R any] = func(api.KvClient, context.Context, Q, ...grpc.CallOption) (R, error)

func call[Q proto.Message, R any](ctx context.Context, c *Client, p policy, m method[Q, R], request Q) (response R, err error) {
	if size := proto.Size(request); size > requestBytesMax {
		return response, refusal("LIMIT_EXCEEDED", "the request has %d bytes, and a node takes %d; send less", size, requestBytesMax)
	}
	err = c.retry(ctx, p, func(ctx context.Context, to *node) (sent bool, err error) {
		var receiver peer.Peer // gRPC fills it in only if the call got a stream on a connection
		response, err = m(to.kv, ctx, request, grpc.Peer(&receiver))
		return receiver.Addr != nil, err
	})
	return response, err
}

// write sets identity, which is a field of request, and sends the same one with every attempt.
func write[Q proto.Message, R any](ctx context.Context, c *Client, m method[Q, R], request Q, identity **api.RequestIdentity) (R, error) {
	ids := &c.writes
	if _, waits := any(request).(*api.AcquireLeaseRequest); waits {
		ids = &c.locks
	}
	send := func() (R, error) {
		opened, end := ids.open()
		defer end()
		*identity = opened
		return call(ctx, c, policy{effect: writesOnce}, m, request)
	}
	response, err := send()
	if isRefused(err, "SESSION_EXPIRED") { // a shard forgets its clients when its time jumps ahead
		return send()
	}
	return response, err
}

// pauses double from 10 ms to 500 ms. They vary, so that clients that failed together come back apart.
type pauses struct{ most time.Duration }

func (p *pauses) next(asked time.Duration) time.Duration {
	p.most = min(max(2*p.most, 10*time.Millisecond), 500*time.Millisecond)
	return max(asked, p.most/2) + rand.N(max(asked/4, p.most/2))
}

func sleep(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}
