package ringhold

import (
	"context"
	"sync"
	"time"
)

// releases gives back what a client holds in the cluster, such as locks and snapshots.
type releases struct {
	open       context.Context // ends when the client begins to close
	beginClose context.CancelFunc
	mutex      sync.Mutex
	pending    sync.WaitGroup
}

// hold returns a context that also ends when the client begins to close. The client then keeps its
// connections until released is called.
func (r *releases) hold(ctx context.Context) (held context.Context, released func(), err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.open.Err() != nil {
		return nil, nil, clientClosed.as(ErrUnavailable, nil)
	}
	r.pending.Add(1)
	held, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(r.open, cancel)
	return held, func() {
		stop()
		cancel()
		r.pending.Done()
	}, nil
}

// close waits until all is released, or for the patience.
func (r *releases) close(patience time.Duration) {
	r.mutex.Lock()
	r.beginClose()
	r.mutex.Unlock()
	waiting, done := context.WithCancel(context.Background())
	go func() {
		r.pending.Wait()
		done()
	}()
	sleep(waiting, patience)
}
