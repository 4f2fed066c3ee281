package ringhold

import (
	"sync"
	"time"
)

// A barrier lets a client's next batch to a busy node wait for the answers of the other nodes.
// The callers who get those answers ask again at once, and so fill the batch.
type barrier struct {
	mutex    sync.Mutex
	underWay int
	// It is made when the first of several batches ends, and closed when the last one does.
	drained chan struct{}
}

func (b *barrier) enter() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.underWay++
}

func (b *barrier) leave() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	switch b.underWay--; {
	case b.underWay > 0 && b.drained == nil:
		b.drained = make(chan struct{})
	case b.underWay == 0 && b.drained != nil:
		close(b.drained)
		b.drained = nil
	}
}

func (b *barrier) await(limit time.Duration) {
	b.mutex.Lock()
	drained := b.drained
	b.mutex.Unlock()
	if drained != nil {
		select {
		case <-drained:
		case <-time.After(limit):
		}
	}
}
