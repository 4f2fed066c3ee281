package ringhold

import (
	"bytes"
	"cmp"

	"ringhold.io/ringhold/internal/api"
)

// A View is a store as one [Transaction] sees it. It has no scans. Once a write has returned an
// error, the transaction fails with it.
type View[V any] struct {
	store Store[V]
	tx    *Transaction
}

// In returns the store as tx sees it. Both must be of the same client.
func (s Store[V]) In(tx *Transaction) View[V] { return View[V]{s, tx} }

// Get returns what the transaction has written to the key, or else what it has first read there.
func (v View[V]) Get(key string) (value V, found bool, err error) {
	data, found, err := v.read(key)
	if found {
		value, err = v.store.decode(key, bytes.Clone(data)) // a copy, because the caller may alter it
	}
	return value, found && err == nil, err
}

// Put stores a value when the transaction commits. It takes [TTL], and a [Fence] that does not attach.
func (v View[V]) Put(key string, value V, options ...Option) error {
	t, termsErr := termsOf(options, ttlOption)
	data, codecErr := v.store.encode(key, value)
	put := &api.TxnRequest_Write{Change: &api.TxnRequest_Write_Put{Put: append([]byte{}, data...)}, TtlMs: t.ttlMs}
	return v.write(key, put, t, cmp.Or(termsErr, codecErr))
}

// Delete deletes a key when the transaction commits. It takes a [Fence].
func (v View[V]) Delete(key string, options ...Option) error {
	t, err := termsOf(options)
	return v.write(key, &api.TxnRequest_Write{Change: &api.TxnRequest_Write_Delete{Delete: true}}, t, err)
}

func (v View[V]) read(key string) (data []byte, found bool, err error) {
	if v.tx == nil {
		return nil, false, errNoTransaction
	}
	v.tx.mutex.Lock()
	defer v.tx.mutex.Unlock()
	at, err := v.place(key)
	if err != nil {
		return nil, false, err
	}
	if written := v.tx.writes[at]; written != nil {
		return written.GetPut(), !written.GetDelete(), nil
	}
	if _, known := v.tx.reads[at]; !known {
		v.tx.mutex.Unlock() // other goroutines can read their keys meanwhile
		response, err := v.store.get(v.tx.life, key)
		v.tx.mutex.Lock()
		if err = cmp.Or(v.tx.err, err); err != nil {
			return nil, false, err
		}
		if _, known := v.tx.reads[at]; !known {
			v.tx.reads[at] = response.Entry
		}
	}
	return v.tx.reads[at].GetValue(), v.tx.reads[at] != nil, nil
}

func (v View[V]) write(key string, change *api.TxnRequest_Write, t terms, err error) error {
	if v.tx == nil {
		return errNoTransaction
	}
	v.tx.mutex.Lock()
	defer v.tx.mutex.Unlock()
	fence := t.condition.Fence
	if fence.GetAttach() && !change.GetDelete() {
		err = refusal(Usage, "a transaction cannot attach a key to a lock; put it outside of the transaction")
	}
	at, placeErr := v.place(key)
	if v.tx.err = cmp.Or(placeErr, err); v.tx.err != nil {
		return v.tx.err
	}
	change.Keyspace, change.Key = at.keyspace, []byte(at.key)
	v.tx.writes[at] = change
	if fence != nil {
		v.tx.client.bindTerms(v.tx.life, t)
		v.tx.fences[heldLock{place{at.keyspace, string(fence.Lease)}, fence.Token}] = true
	}
	return nil
}

func (v View[V]) place(key string) (place, error) {
	if v.store.keys.client != v.tx.client {
		return place{}, cmp.Or(v.tx.err, refusal(Usage, "the store is of another client than the transaction; take both from one client"))
	}
	return place{cmp.Or(v.store.keys.name, "default"), string(v.store.keys.absolute(key))}, v.tx.err
}
