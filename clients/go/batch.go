package ringhold

import (
	"cmp"
	"context"

	"ringhold.io/ringhold/internal/api"
)

// A Batch gathers up to 1,000 puts and deletes of any keys of a store, in one goroutine.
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

// Commit applies all operations or none, and returns their versions.
func (b *Batch[V]) Commit(ctx context.Context) ([]uint64, error) {
	if b.err != nil {
		return nil, b.err
	}
	request := &api.BatchRequest{Keyspace: b.store.keys.name, Operations: b.operations, Scope: api.BatchRequest_ATOMIC}
	response, err := write(ctx, b.store.keys.client, api.KvClient.Batch, request, &request.Identity, b.terms...)
	return response.GetVersions(), err
}
