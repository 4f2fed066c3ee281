package ringhold

import (
	"context"
	"errors"
	"iter"

	"google.golang.org/grpc"

	"ringhold.io/ringhold/internal/api"
)

// A Range is the keys from From up to, but without, To. An empty end is open.
type Range struct {
	From, To string
	Reverse  bool // begin with the last key
}

type content int

const (
	onlyKeys content = iota
	withValues
	ofSnapshot // with values
)

// Scan visits the entries of the store in key order. It is no snapshot, but a key that exists all
// the time comes exactly once. Any error but [CodecFailed] ends it.
func (s Store[V]) Scan(ctx context.Context) iter.Seq2[Entry[V], error] {
	return s.ScanRange(ctx, Range{})
}

// ScanRange is like Scan for a part of the store.
func (s Store[V]) ScanRange(ctx context.Context, keys Range) iter.Seq2[Entry[V], error] {
	return flatten(s.pages(ctx, keys, withValues, 0), s.entry)
}

// Snapshot is like Scan, but all entries are from one state that the whole cluster had. Each loop
// over it takes a new snapshot, which pauses all writes for a moment. After [SnapshotEnded], discard
// what you have read and begin again.
func (s Store[V]) Snapshot(ctx context.Context) iter.Seq2[Entry[V], error] {
	return s.SnapshotRange(ctx, Range{})
}

// SnapshotRange is like Snapshot for a part of the store.
func (s Store[V]) SnapshotRange(ctx context.Context, keys Range) iter.Seq2[Entry[V], error] {
	return flatten(s.pages(ctx, keys, ofSnapshot, 0), s.entry)
}

// Keys is like Scan without the values.
func (s Store[V]) Keys(ctx context.Context) iter.Seq2[string, error] {
	return flatten(s.pages(ctx, Range{}, onlyKeys, 0), func(entry *api.Entry) (string, error) { return s.keys.relative(entry.Key), nil })
}

// Count returns how many keys the store has. The nodes visit each of them, in one snapshot of the
// cluster: see [WithSnapshot]. If that snapshot ends, the count begins again.
func (s Store[V]) Count(ctx context.Context) (count int, err error) {
	if ctx, err = s.keys.client.begin(ctx); err != nil {
		return 0, err
	}
	const runsMax = 3
	for range runsMax {
		if count, err = s.countOnce(ctx); !errors.Is(err, SnapshotEnded) {
			break
		}
	}
	return count, err
}

func (s Store[V]) countOnce(ctx context.Context) (count int, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	snapshot := openSnapshot{client: s.keys.client}
	if err := snapshot.endWith(ctx); err != nil {
		return 0, err
	}
	request := &api.CountRequest{Keyspace: s.keys.name}
	request.Start, request.End = s.keys.bounds()
	var demands bool
	if demands, request.NoSnapshot = snapshotChoice(ctx); demands {
		request.Snapshot = new("")
	}
	for {
		step, err := call(ctx, s.keys.client, policy{patience: longPatience}, api.KvClient.Count, request)
		if err != nil {
			return 0, err
		}
		snapshot.noteRange(s.keys.name, step.Snapshot, request.Start, step.Resume == nil)
		if count += int(step.Keys); step.Resume == nil {
			return count, nil
		}
		if request.Start = step.Resume; step.Snapshot != "" {
			request.Snapshot = &step.Snapshot
		}
	}
}

// pages ends after limit entries, unless that is 0.
func (s Store[V]) pages(ctx context.Context, keys Range, wanted content, limit int) iter.Seq2[[]*api.Entry, error] {
	return func(yield func([]*api.Entry, error) bool) {
		ctx, err := s.keys.client.begin(ctx)
		if err != nil {
			yield(nil, err)
			return
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		request := &api.ScanRequest{Keyspace: s.keys.name, Start: s.keys.absolute(keys.From), Reverse: keys.Reverse, KeysOnly: wanted == onlyKeys, Limit: uint64(limit)}
		if _, request.End = s.keys.bounds(); keys.To != "" {
			request.End = s.keys.absolute(keys.To)
		}
		snapshot := openSnapshot{client: s.keys.client}
		if wanted == ofSnapshot {
			if err := snapshot.endWith(ctx); err != nil {
				yield(nil, err)
				return
			}
			request.Snapshot = new("")
		}
		pages := stream[api.ScanPage]{client: s.keys.client, life: ctx, key: routingKey(request)}
		pages.open = func(ctx context.Context, kv api.KvClient) (grpc.ServerStreamingClient[api.ScanPage], error) {
			return kv.Scan(ctx, request)
		}
		for {
			page, err := pages.next()
			if wanted == ofSnapshot && err == nil {
				if request.Snapshot = &page.Snapshot; page.Snapshot == "" {
					page, err = nil, refusal("SNAPSHOT_UNSUPPORTED", "the node is too old for snapshots; upgrade all nodes, or use Scan")
				} else {
					snapshot.noteRange(s.keys.name, page.Snapshot, request.Start, page.Resume == nil)
				}
			}
			if !yield(page.GetEntries(), err) || page.GetResume() == nil {
				return
			}
			if limit > 0 {
				if request.Limit -= uint64(len(page.Entries)); request.Limit == 0 {
					return
				}
			}
			if keys.Reverse {
				request.End = page.Resume
			} else {
				request.Start = page.Resume
			}
		}
	}
}

func flatten[T any](pages iter.Seq2[[]*api.Entry, error], convert func(*api.Entry) (T, error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for page, err := range pages {
			if err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, entry := range page {
				if !yield(convert(entry)) {
					return
				}
			}
		}
	}
}
