package ringhold

import (
	"cmp"
	"context"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A Batch gathers up to 1,000 writes of any keys of a store, in one goroutine. A key that is
// incremented, or gets another time to live, can be written only once.
type Batch[V any] struct {
	store      Store[V]
	operations []*api.BatchOperation
	terms      []terms
	err        error
}

// Batch begins an empty batch. Nothing is sent before [Batch.Commit].
func (s Store[V]) Batch() *Batch[V] { return &Batch[V]{store: s} }

// Put adds a put. It takes the options of [Store.Put], except [KeepTTL].
func (b *Batch[V]) Put(key string, value V, options ...Option) *Batch[V] {
	t, termsErr := termsOf(options, ttlOption, conditionOption)
	data, codecErr := b.store.encode(key, value)
	// A copy, because the caller may fill the same buffer for the next put.
	put := &api.BatchOperation_Put{Key: b.store.keys.absolute(key), Value: append([]byte(nil), data...), Condition: t.condition, TtlMs: t.ttlMs}
	b.operations = append(b.operations, &api.BatchOperation{Operation: &api.BatchOperation_Put_{Put: put}})
	b.terms = append(b.terms, t)
	b.err = cmp.Or(b.err, termsErr, codecErr)
	return b
}

// Delete adds a delete. It takes the options of [Store.Delete].
func (b *Batch[V]) Delete(key string, options ...Option) *Batch[V] {
	t, err := termsOf(options, conditionOption)
	deletion := &api.BatchOperation_Delete{Key: b.store.keys.absolute(key), Condition: t.condition}
	b.operations = append(b.operations, &api.BatchOperation{Operation: &api.BatchOperation_Delete_{Delete: deletion}})
	b.terms = append(b.terms, t)
	b.err = cmp.Or(b.err, err)
	return b
}

// Increment adds an increment. It takes the options of [Store.Increment].
func (b *Batch[V]) Increment(key string, by int64, options ...Option) *Batch[V] {
	t, err := termsOf(options, ttlOption, conditionOption)
	change := &api.BatchOperation_Edit_Increment{Increment: &api.EditRequest_Increment{By: by, TtlMs: t.ttlMs}}
	return b.edit(key, &api.BatchOperation_Edit{Change: change}, t, err)
}

// Expire adds a new time to live. It takes [IfVersion]. A missing key fails the batch with NO_SUCH_KEY.
func (b *Batch[V]) Expire(key string, ttl time.Duration, options ...Option) *Batch[V] {
	ttlMs, ttlErr := milliseconds(ttl)
	t, err := termsOf(options, conditionOption)
	return b.edit(key, &api.BatchOperation_Edit{Change: &api.BatchOperation_Edit_TtlMs{TtlMs: ttlMs}}, t, cmp.Or(ttlErr, err))
}

// Persist is like Expire, but takes the time to live away.
func (b *Batch[V]) Persist(key string, options ...Option) *Batch[V] {
	t, err := termsOf(options, conditionOption)
	return b.edit(key, &api.BatchOperation_Edit{Change: &api.BatchOperation_Edit_TtlMs{}}, t, err)
}

func (b *Batch[V]) edit(key string, edit *api.BatchOperation_Edit, t terms, err error) *Batch[V] {
	edit.Key, edit.Condition = b.store.keys.absolute(key), t.condition
	b.operations = append(b.operations, &api.BatchOperation{Operation: &api.BatchOperation_Edit_{Edit: edit}})
	b.terms = append(b.terms, t)
	b.err = cmp.Or(b.err, err)
	return b
}

// Commit applies all operations or none, and returns their versions.
func (b *Batch[V]) Commit(ctx context.Context) ([]uint64, error) {
	if b.err != nil {
		return nil, b.err
	}
	request := &api.BatchRequest{Keyspace: b.store.keys.name, Operations: b.operations, Scope: api.BatchRequest_ATOMIC}
	response, err := write(ctx, b.store.keys.client, api.KvClient.Batch, request, &request.Identity, b.terms...)
	return response.GetVersions(), err
}
