package ringhold

import (
	"context"
	"slices"
	"sync/atomic"

	"ringhold.io/ringhold/internal/api"
)

type snapshotKey struct{}

// WithSnapshot returns a context in which [Store.Count] and a SELECT read one snapshot of the cluster,
// or do not. Otherwise counts do, and so does a SELECT that aggregates, groups or sorts. Without a
// snapshot they pause no writes, but may see half a transaction.
func WithSnapshot(ctx context.Context, snapshot bool) context.Context {
	return context.WithValue(ctx, snapshotKey{}, snapshot)
}

func snapshotChoice(ctx context.Context) (demands, declines bool) {
	snapshot, chosen := ctx.Value(snapshotKey{}).(bool)
	return snapshot, chosen && !snapshot
}

// An openSnapshot ends a snapshot that is not read to its end. Otherwise the nodes would keep its
// memory and files for five minutes.
type openSnapshot struct {
	client *Client
	// The call that ends the snapshot; nil while the nodes hold none. If it fails, the snapshot ends by itself.
	ending atomic.Pointer[func(context.Context)]
}

// endWith ends the snapshot when ctx ends or the client closes, even if its reader never runs again.
func (s *openSnapshot) endWith(ctx context.Context) error {
	held, released, err := s.client.releases.hold(ctx)
	if err != nil {
		return err
	}
	context.AfterFunc(held, func() {
		defer released()
		if end := s.ending.Load(); end != nil {
			(*end)(context.WithoutCancel(ctx))
		}
	})
	return nil
}

// noteRange remembers the snapshot of a step over a range. The caller must be allowed to read key.
func (s *openSnapshot) noteRange(keyspace, snapshot string, key []byte, isLast bool) {
	// A node ends a snapshot with the last step of any range, so this counts a range of one key.
	request := &api.CountRequest{Keyspace: keyspace, Start: key, End: append(slices.Clone(key), 0), Snapshot: &snapshot}
	s.note(!isLast && snapshot != "", func(ctx context.Context) { call(ctx, s.client, policy{}, api.KvClient.Count, request) })
}

func (s *openSnapshot) noteStatement(asked *api.SqlRequest, page *api.SqlResponse) {
	request := &api.SqlRequest{Statement: asked.Statement, Parameters: asked.Parameters, Snapshot: asked.Snapshot, Cursor: page.Cursor, EndSnapshot: true}
	s.note(page.Snapshot && page.Cursor != "", func(ctx context.Context) { call(ctx, s.client, policy{}, api.KvClient.Sql, request) })
}

func (s *openSnapshot) note(isOpen bool, end func(context.Context)) {
	if isOpen {
		s.ending.Store(&end)
	} else {
		s.ending.Store(nil)
	}
}
