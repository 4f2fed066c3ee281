package ringhold

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"ringhold.io/ringhold/internal/api"
)

const betweenSweeps = 10 * time.Second

// A Mirror is a copy of a [Store] in memory, which a goroutine keeps current. Reads ask no node, and
// are safe for concurrent use.
//
// It lags behind the cluster, also behind your own writes, and can show a part of a batch. But no key
// goes back to an earlier state, so a deleted one never comes back. Values expire by the clock of this
// machine. While the cluster does not answer, it serves what it has: see [Mirror.Err].
type Mirror[V any] struct {
	store Store[V]
	life  context.Context
	end   context.CancelFunc

	// Only the goroutine of the mirror writes these, so it reads them without the mutex.
	mutex   sync.RWMutex
	entries map[string]*api.Entry // nil while the first copy from a new cluster is loaded
	failure error
}

// Mirror loads the store, and keeps the copy current until ctx ends or [Mirror.Close] is called.
func (s Store[V]) Mirror(ctx context.Context) (*Mirror[V], error) {
	// Each load is an operation of its own, so that the mirror can go on in a recovered cluster.
	if _, err := s.keys.client.begin(ctx); err != nil {
		return nil, err
	}
	m := &Mirror[V]{store: s}
	m.life, m.end = context.WithCancel(ctx)
	watch, err := m.load()
	if err != nil {
		m.end()
		return nil, err
	}
	go m.follow(watch)
	return m, nil
}

// Get returns the value of a key. Each read decodes it anew, so the caller may alter it.
func (m *Mirror[V]) Get(key string) (value V, found bool, err error) {
	var entry *api.Entry
	if err := m.read(func() { entry = m.entries[key] }); err != nil || entry == nil || hasExpired(entry) {
		return value, false, err
	}
	value, err = m.store.decode(key, bytes.Clone(entry.Value))
	return value, err == nil, err
}

// All returns the keys and values in a new map.
func (m *Mirror[V]) All() (values map[string]V, err error) {
	var entries map[string]*api.Entry
	if err := m.read(func() { entries = maps.Clone(m.entries) }); err != nil {
		return nil, err
	}
	values = make(map[string]V, len(entries))
	for key, entry := range entries {
		if hasExpired(entry) {
			continue
		}
		if values[key], err = m.store.decode(key, bytes.Clone(entry.Value)); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// Err tells why the mirror misses changes now, or is nil. An outage shows here as late as it does in
// [Watch.Next]. The mirror keeps trying, unless the reason is CLOSED.
func (m *Mirror[V]) Err() (failure error) {
	err := m.read(func() { failure = m.failure })
	return cmp.Or(err, failure)
}

// Close ends the mirror. Reads are then refused with the reason CLOSED.
func (m *Mirror[V]) Close() {
	if m != nil {
		m.end()
	}
}

func (m *Mirror[V]) hasEnded() bool {
	return m.life.Err() != nil || m.store.keys.client.life.Err() != nil
}

func (m *Mirror[V]) read(look func()) error {
	if m.hasEnded() {
		return refusal("CLOSED", "the mirror or its client is closed, or its context has ended; make a new one")
	}
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	if m.entries == nil {
		return m.failure
	}
	look()
	return nil
}

func (m *Mirror[V]) write(change func()) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	change()
}

// load begins the watch before the scan, so that no write falls between the two.
func (m *Mirror[V]) load() (*Watch[V], error) {
	watch, err := m.store.Watch(m.life)
	if err != nil {
		return nil, err
	}
	entries := map[string]*api.Entry{}
	for page, err := range m.store.pages(watch.responses.life, Range{}, withValues, 0) {
		if err != nil {
			watch.Close()
			return nil, err
		}
		for _, entry := range page {
			entries[m.store.keys.relative(entry.Key)] = entry
		}
	}
	m.write(func() { m.entries = entries })
	return watch, nil
}

func (m *Mirror[V]) follow(watch *Watch[V]) {
	defer m.end()
	defer context.AfterFunc(m.store.keys.client.life, m.end)()
	var pauses pauses
	for swept := time.Now(); !m.hasEnded(); {
		var err error
		if watch == nil {
			watch, err = m.load()
		} else if err = m.advance(watch); errors.Is(err, ErrRefused) {
			// After a refusal, such as HISTORY_GONE, the position may be of no use any more.
			watch.Close()
			watch = nil
		}
		m.write(func() {
			if m.failure = err; isRefused(err, WrongCluster) {
				m.entries = nil
			}
			// A watch tells of no expiry, so nothing else would free the memory.
			if time.Since(swept) >= betweenSweeps {
				maps.DeleteFunc(m.entries, func(_ string, entry *api.Entry) bool { return hasExpired(entry) })
				swept = time.Now()
			}
		})
		if err != nil {
			sleep(m.life, pauses.next(0))
		}
	}
}

// advance applies one response of the watch. After a failure it takes up the same response again.
func (m *Mirror[V]) advance(watch *Watch[V]) error {
	if len(watch.pending) == 0 {
		if err := watch.receive(); err != nil {
			return err
		}
	}
	// The put of a key that the copy lacks may be older than a delete that the scan has seen. There is
	// no version to compare it with, so such a key is read again.
	unknown := map[string]bool{}
	m.write(func() {
		for _, change := range watch.pending {
			key := m.store.keys.relative(change.Key)
			switch known := m.entries[key]; {
			case known.GetVersion() >= change.Version: // the copy has a later state
			case change.Value == nil:
				delete(m.entries, key)
				delete(unknown, key)
			case known == nil:
				unknown[key] = true
			default:
				m.entries[key] = &api.Entry{Value: change.Value, Version: change.Version, ExpiresAtMs: change.ExpiresAtMs}
			}
		}
	})
	found, err := m.store.getMany(watch.responses.life, slices.Collect(maps.Keys(unknown)))
	if err == nil {
		m.write(func() { maps.Copy(m.entries, found) })
		watch.pending = nil
	}
	return err
}

func hasExpired(entry *api.Entry) bool {
	return entry.ExpiresAtMs != 0 && entry.ExpiresAtMs <= time.Now().UnixMilli()
}
