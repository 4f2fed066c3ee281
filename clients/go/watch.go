package ringhold

import (
	"context"
	"errors"
	"iter"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"ringhold.io/ringhold/internal/api"
)

// A Change is a put or a delete. There is none when a value expires.
type Change[V any] struct {
	Key       string
	Value     V // zero for a delete
	Deleted   bool
	Version   uint64
	ExpiresAt time.Time // zero if it never expires
	// Transaction is the same in all changes of one transaction, and empty for other writes.
	Transaction string
}

// A Watch gives each change of a store once, and those of one key in their order. When its node
// fails, it continues on another. One goroutine reads it; to end it, close it or cancel its context.
type Watch[V any] struct {
	store         Store[V]
	start, end    []byte
	cancel        context.CancelFunc
	reading       atomic.Bool
	responses     stream[api.WatchResponse]
	pending       []*api.Change
	before, after string // the positions around the last response
}

// Watch sees every write to the store that begins after it has returned, until ctx ends.
func (s Store[V]) Watch(ctx context.Context) (*Watch[V], error) { return s.WatchFrom(ctx, "") }

// WatchFrom continues at the [Watch.Position] of an earlier watch. An empty one means now.
func (s Store[V]) WatchFrom(ctx context.Context, position string) (*Watch[V], error) {
	start, end := s.keys.bounds()
	return s.watch(ctx, start, end, position)
}

// WatchKey is like Watch for exactly one key: a watch of "ada" does not see "adam".
func (s Store[V]) WatchKey(ctx context.Context, key string) (*Watch[V], error) {
	return s.WatchKeyFrom(ctx, key, "")
}

// WatchKeyFrom is like WatchFrom for exactly one key.
func (s Store[V]) WatchKeyFrom(ctx context.Context, key, position string) (*Watch[V], error) {
	if s.keys.prefix+key == "" {
		return nil, refusal("EMPTY_KEY", "no key is empty, so the watch would see nothing; name a key, or use Watch")
	}
	return s.watch(ctx, s.keys.absolute(key), s.keys.absolute(key+"\x00"), position)
}

func (s Store[V]) watch(ctx context.Context, start, end []byte, position string) (*Watch[V], error) {
	ctx, err := s.keys.client.begin(ctx)
	if err != nil {
		return nil, err
	}
	w := &Watch[V]{store: s, start: start, end: end, after: position}
	ctx, w.cancel = context.WithCancel(ctx)
	w.responses = stream[api.WatchResponse]{client: s.keys.client, life: ctx, grace: longPatience, open: w.open}
	if err := w.receive(); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// Close ends the watch. Any goroutine may call it, also while another waits in [Watch.Next].
func (w *Watch[V]) Close() {
	if w != nil {
		w.cancel()
	}
}

// Next waits for a change. After [ErrUnavailable] it can be called again, and misses nothing.
// After [HistoryGone] you need a new watch. Once the context has ended or the client is closed,
// it is refused with the reason CLOSED.
func (w *Watch[V]) Next() (change Change[V], err error) {
	if !w.reading.CompareAndSwap(false, true) {
		return change, refusal(Usage, "another goroutine is reading this watch; give each its own")
	}
	defer w.reading.Store(false)
	for len(w.pending) == 0 {
		if err := w.receive(); err != nil {
			if cause := w.responses.life.Err(); cause != nil {
				err = refusal("CLOSED", "the watch is closed, or its context has ended; begin a new one: %w", cause)
			} else if w.responses.client.life.Err() != nil {
				err = refusal("CLOSED", "the client is closed; connect a new one")
			}
			return change, err
		}
	}
	wire := w.pending[0]
	w.pending = w.pending[1:]
	change = Change[V]{Key: w.store.keys.relative(wire.Key), Deleted: wire.Value == nil, Version: wire.Version, ExpiresAt: expiry(wire.ExpiresAtMs), Transaction: wire.Transaction}
	if !change.Deleted {
		change.Value, err = w.store.decode(change.Key, wire.Value)
	}
	return change, err
}

// Changes yields what Next returns. Any error but [CodecFailed] ends it.
func (w *Watch[V]) Changes() iter.Seq2[Change[V], error] {
	return func(yield func(Change[V], error) bool) {
		for {
			change, err := w.Next()
			if !yield(change, err) || err != nil && !errors.Is(err, CodecFailed) {
				return
			}
		}
	}
}

// Position is where [Store.WatchFrom] continues without a gap. That watch can repeat changes that
// arrived together with some that have not been read yet.
func (w *Watch[V]) Position() string {
	if len(w.pending) > 0 {
		return w.before
	}
	return w.after
}

func (w *Watch[V]) receive() error {
	response, err := w.responses.next()
	if err == nil {
		w.pending, w.before, w.after = response.Changes, w.after, response.Position
	}
	return err
}

func (w *Watch[V]) open(ctx context.Context, kv api.KvClient) (grpc.ServerStreamingClient[api.WatchResponse], error) {
	responses, err := kv.Watch(ctx, &api.WatchRequest{Keyspace: w.store.keys.name, Start: w.start, End: w.end, Position: w.after})
	if err == nil && w.after != "" {
		_, err = responses.Recv() // it only repeats our position, and so does not show that the shards answer
	}
	return responses, err
}
