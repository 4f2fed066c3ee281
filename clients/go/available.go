package ringhold

import (
	"context"

	"ringhold.io/ringhold/internal/api"
)

// Available has the verbs of a keyspace that takes writes without a majority: see docs/use/available.md.
// A retry would be another write there, so one whose answer is lost ends with [ErrIndeterminate].
type Available[V any] struct {
	store Store[V]
	r, w  uint32
}

// Siblings are concurrent values, or the elements of a set, or the count of a counter.
type Siblings[V any] struct {
	Values []V
	// Context is the argument "seen" for a write that supersedes these values.
	Context string
}

// Available is for a store in an AVAILABLE keyspace.
func (s Store[V]) Available() Available[V] { return Available[V]{store: s} }

// WithQuorums sets how many replicas must answer a read and a write. Zero leaves it to the keyspace.
func (a Available[V]) WithQuorums(r, w uint32) Available[V] { return Available[V]{a.store, r, w} }

// Get returns no values for a missing key.
func (a Available[V]) Get(ctx context.Context, key string) (Siblings[V], error) {
	keys := a.store.keys
	request := &api.GetSiblingsRequest{Keyspace: keys.name, Key: keys.absolute(key), R: a.r}
	response, err := call(ctx, keys.client, policy{}, api.KvClient.GetSiblings, request)
	if err != nil {
		return Siblings[V]{}, err
	}
	values, err := a.store.decodeAll(key, response.Values)
	return Siblings[V]{values, response.Context}, err
}

// Put supersedes the values that were seen. If seen is empty, it adds a sibling.
func (a Available[V]) Put(ctx context.Context, key string, value V, seen string) error {
	data, err := a.store.encode(key, value)
	if err != nil {
		return err
	}
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Put{Put: data}, Context: seen})
}

// Replace supersedes all values that the node finds.
func (a Available[V]) Replace(ctx context.Context, key string, value V) error {
	data, err := a.store.encode(key, value)
	if err != nil {
		return err
	}
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Put{Put: data}, Replace: true})
}

// Delete deletes the values that were seen, or if seen is empty, those that the node finds.
func (a Available[V]) Delete(ctx context.Context, key, seen string) error {
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Delete{Delete: true}, Context: seen})
}

// Increment is for the policy COUNTER.
func (a Available[V]) Increment(ctx context.Context, key string, by int64) error {
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Increment{Increment: by}})
}

// Add is for the policy ADD_WINS_SET.
func (a Available[V]) Add(ctx context.Context, key string, element V) error {
	data, err := a.store.encode(key, element)
	if err != nil {
		return err
	}
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Add{Add: data}})
}

// Remove is for the policy ADD_WINS_SET. It takes seen like Delete.
func (a Available[V]) Remove(ctx context.Context, key string, element V, seen string) error {
	data, err := a.store.encode(key, element)
	if err != nil {
		return err
	}
	return a.send(ctx, key, &api.UpdateRequest{Change: &api.UpdateRequest_Remove{Remove: data}, Context: seen})
}

func (a Available[V]) send(ctx context.Context, key string, request *api.UpdateRequest) error {
	keys := a.store.keys
	request.Keyspace, request.Key, request.W = keys.name, keys.absolute(key), a.w
	_, err := call(ctx, keys.client, policy{effect: writesEachTime}, api.KvClient.Update, request)
	return err
}
