package ringhold

import (
	"context"
	"slices"
	"sync/atomic"

	"ringhold.io/ringhold/internal/api"
)

// An openSnapshot ends a snapshot that is not read to its end. Otherwise the nodes would keep its
// memory and files for five minutes.
type openSnapshot struct {
	keys Keyspace
	// A node ends a snapshot with the last step of any range, so this counts a range of one key.
	ending atomic.Pointer[api.CountRequest]
}

// endWith ends the snapshot when ctx ends or the client closes, even if its reader never runs again.
func (s *openSnapshot) endWith(ctx context.Context) error {
	held, released, err := s.keys.client.releases.hold(ctx)
	if err != nil {
		return err
	}
	context.AfterFunc(held, func() {
		defer released()
		if request := s.ending.Load(); request != nil {
			call(context.WithoutCancel(ctx), s.keys.client, policy{}, api.KvClient.Count, request) // if this fails, the snapshot ends by itself
		}
	})
	return nil
}

func (s *openSnapshot) note(page *api.ScanPage) {
	if page.Resume == nil {
		s.ending.Store(nil)
	} else if len(page.Entries) > 0 {
		key := page.Entries[0].Key
		s.ending.Store(&api.CountRequest{Keyspace: s.keys.name, Start: key, End: append(slices.Clone(key), 0), Snapshot: &page.Snapshot})
	}
}
