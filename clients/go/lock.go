package ringhold

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A Lock is a key that one client holds. A goroutine renews it until [Lock.Unlock] or [Client.Close].
// A paused process can lose it without noticing, so only writes with its [Lock.Fence] are safe.
type Lock struct {
	keys  Keyspace
	key   string
	token uint64
	fence Fence
	ttl   time.Duration
	life  context.Context
	end   context.CancelFunc
	// The calls of the lock use this context. It never ends, and keeps them in the lock's cluster.
	calls context.Context
	// The goroutine of the lock closes released after it has set releaseErr.
	released   chan struct{}
	releaseErr error

	mutex sync.Mutex
	// Counted from before the request was sent, so it comes before the end on the shard.
	validUntil time.Time
}

// lastAsk is the least time for which Lock asks again. A node waits for half of what is left, and
// an answer that misses the deadline leaves the lock in doubt.
const lastAsk = 250 * time.Millisecond

// Lock waits until key is free, and takes it; ctx limits only that wait. If this process dies,
// others wait for ttl, which is from 1 s to a day. The value of the key names host and process.
// If the key stays taken until the deadline of ctx, Lock is refused with [ConditionFailed].
func (s Store[V]) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	for {
		if lock, err := acquire(ctx, s.keys, key, ttl, usualPatience); !isNotOurs(err) {
			return lock, err
		}
		if deadline, has := ctx.Deadline(); has && time.Until(deadline) < lastAsk {
			<-ctx.Done()
			return nil, refusal(ConditionFailed, "the lock %q is taken; wait longer, or try again later: %w", s.keys.absolute(key), ctx.Err())
		}
	}
}

// TryLock is like Lock, but does not wait for another holder.
func (s Store[V]) TryLock(ctx context.Context, key string, ttl time.Duration) (lock *Lock, acquired bool, err error) {
	if lock, err = acquire(ctx, s.keys, key, ttl, 0); isNotOurs(err) {
		return nil, false, nil
	}
	return lock, err == nil, err
}

func isNotOurs(err error) bool { return isRefused(err, ConditionFailed) || isRefused(err, Fenced) }

func acquire(ctx context.Context, keys Keyspace, key string, ttl, wait time.Duration) (*Lock, error) {
	ttlMs, err := milliseconds(ttl)
	if err != nil {
		return nil, err
	}
	host, _ := os.Hostname() // only for people who look at the key
	holder := fmt.Appendf(nil, "%d@%s", os.Getpid(), host)
	request := &api.AcquireLeaseRequest{Keyspace: keys.name, Key: keys.absolute(key), Value: holder, TtlMs: ttlMs, WaitMs: wait.Milliseconds()}
	client := keys.client
	if ctx, err = client.begin(ctx); err != nil {
		return nil, err
	}
	l := &Lock{keys: keys, key: key, ttl: ttl, calls: context.WithoutCancel(ctx), released: make(chan struct{}), validUntil: time.Now().Add(ttl)}
	ctx, released, err := client.releases.hold(ctx)
	if err != nil {
		return nil, err
	}
	endRequest, err := client.locks.send(&request.Identity, func() error { return l.ask(ctx, request) })
	if err == nil {
		err = l.renewAfterWait(ctx)
	}
	if err != nil {
		inDoubt := errors.Is(err, ErrIndeterminate)
		go func() {
			defer released()
			defer endRequest()
			if inDoubt {
				l.withdraw(request)
			}
		}()
		if failed, ok := errors.AsType[*Error](err); ok && client.releases.open.Err() != nil {
			err = clientClosed.as(failed.Kind, nil)
		}
		return nil, err
	}
	endRequest()
	l.fence = Fence{Key: string(request.Key), Token: l.token}.InCluster(operationOf(ctx).cluster())
	l.life, l.end = context.WithCancel(client.releases.open)
	untrack := client.cluster.track(l)
	go func() {
		defer untrack()
		defer released()
		defer close(l.released)
		l.keepAlive()
		l.releaseErr = l.release()
	}()
	return l, nil
}

func (l *Lock) ask(ctx context.Context, request *api.AcquireLeaseRequest) error {
	response, err := call(ctx, l.keys.client, policy{effect: writesOnce}, api.KvClient.AcquireLease, request)
	l.token = response.GetVersion()
	return err
}

// renewAfterWait makes up for the time that the wait has used, and for that of its own retries.
func (l *Lock) renewAfterWait(ctx context.Context) (err error) {
	ctx, cancel := withDeadline(ctx, l.keys.client.timeout)
	defer cancel()
	for err == nil && time.Until(l.validUntil) < l.ttl/2 {
		l.validUntil, err = l.renew(ctx)
	}
	if failed, ok := errors.AsType[*Error](err); ok && !isNotOurs(err) {
		failed.Kind = ErrIndeterminate // the key stays taken unless withdraw succeeds
	}
	return err
}

// withdraw releases a lock that may have been granted to a caller who has left. The shard answers a
// request with the same identity as it did before, which tells the token.
func (l *Lock) withdraw(request *api.AcquireLeaseRequest) {
	if request.WaitMs = 0; l.token != 0 || l.ask(l.calls, request) == nil {
		l.release() // if this fails, the lock ends after its time to live
	}
}

// Token is higher than that of each earlier holder.
func (l *Lock) Token() uint64 { return l.token }

// Fence is the option for writes that must fail once the lock has ended.
func (l *Lock) Fence() Fence { return l.fence }

// Held reports whether this process still has the lock, as far as it knows. Once false, it stays so.
func (l *Lock) Held() bool {
	if l == nil {
		return false
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !time.Now().Before(l.validUntil) {
		l.end()
	}
	return l.life.Err() == nil
}

// Lost is closed when the lock may be lost, or is unlocked.
func (l *Lock) Lost() <-chan struct{} { return l.life.Done() }

// Unlock releases the lock, unless it has ended already. If that fails, the lock ends after its time
// to live. It takes no context, because it is most needed when the holder's has been canceled.
func (l *Lock) Unlock() error {
	if l == nil {
		return refusal(Usage, "the lock is nil, because it was not acquired; check the results of Lock or TryLock first")
	}
	select {
	case <-l.released:
		if l.releaseErr == nil {
			return nil
		}
		return l.release()
	default:
		l.end()
		<-l.released
		return l.releaseErr
	}
}

func (l *Lock) release() error {
	if _, err := l.keys.Bytes().Delete(l.calls, l.key, IfVersion(l.token)); !isNotOurs(err) && !isRefused(err, WrongCluster) {
		return err
	}
	return nil
}

// keepAlive alone writes validUntil, and so reads it without the mutex.
func (l *Lock) keepAlive() {
	defer l.end()
	for sleep(l.life, l.untilRenewal()); l.Held(); sleep(l.life, l.untilRenewal()) {
		ctx, cancel := context.WithDeadline(operationOf(l.calls).in(l.life), l.validUntil)
		until, err := l.renew(ctx)
		if errors.Is(err, ErrUnavailable) {
			sleep(ctx, 100*time.Millisecond)
		}
		cancel()
		if errors.Is(err, ErrRefused) {
			return
		}
		if err == nil {
			l.mutex.Lock()
			l.validUntil = until
			l.mutex.Unlock()
		}
	}
}

func (l *Lock) untilRenewal() time.Duration { return time.Until(l.validUntil) - l.ttl*3/4 }

func (l *Lock) renew(ctx context.Context) (validUntil time.Time, err error) {
	validUntil = time.Now().Add(l.ttl)
	request := &api.RenewLeaseRequest{Keyspace: l.keys.name, Key: l.keys.absolute(l.key), Token: l.token}
	// Waiting longer for a dead node would cost the holder its lock.
	_, err = call(ctx, l.keys.client, policy{patience: min(usualPatience, l.ttl/3)}, api.KvClient.RenewLease, request)
	return validUntil, err
}
