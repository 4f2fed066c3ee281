package ringhold

import (
	"bytes"
	"cmp"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A View is a store as one [Transaction] sees it. Once a write has returned an error,
// the transaction fails with it.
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

// Increment adds to a whole number when the transaction commits. It does not read the key, so other
// increments are no conflict, and the transaction cannot read the key afterwards. It takes a [Fence],
// and a [TTL] that counts only if it creates the key.
func (v View[V]) Increment(key string, by int64, options ...Option) error {
	t, err := termsOf(options, ttlOption)
	return v.write(key, &api.TxnRequest_Write{Change: &api.TxnRequest_Write_Increment{Increment: by}, TtlMs: t.ttlMs}, t, err)
}

// Expire reads a key, and lets it expire this long after the commit. It takes a [Fence].
func (v View[V]) Expire(key string, ttl time.Duration, options ...Option) (found bool, err error) {
	ttlMs, err := milliseconds(ttl)
	return v.setTTL(key, ttlMs, options, err)
}

// Persist reads a key, and takes its time to live away. It takes a [Fence].
func (v View[V]) Persist(key string, options ...Option) (found bool, err error) {
	return v.setTTL(key, 0, options, nil)
}

func (v View[V]) setTTL(key string, ttlMs int64, options []Option, err error) (bool, error) {
	t, termsErr := termsOf(options)
	_, found, readErr := v.read(key)
	if err = cmp.Or(err, termsErr, readErr); found || err != nil {
		err = v.write(key, &api.TxnRequest_Write{Change: &api.TxnRequest_Write_SetTtl{SetTtl: true}, TtlMs: ttlMs}, t, err)
	}
	return found && err == nil, err
}

func isIncrement(write *api.TxnRequest_Write) bool {
	_, is := write.GetChange().(*api.TxnRequest_Write_Increment)
	return is
}

func mixesIncrement(key []byte) error {
	return refusal(Usage, "a transaction cannot read %q after an increment, or increment it after another write; use Get and Put for that key", key)
}

// absorb makes later do the work of an earlier write of its key too.
func absorb(later, earlier *api.TxnRequest_Write) error {
	switch {
	case earlier == nil:
	case isIncrement(later) && isIncrement(earlier):
		sum := earlier.GetIncrement() + later.GetIncrement()
		if (sum < earlier.GetIncrement()) != (later.GetIncrement() < 0) {
			return refusal("OVERFLOW", "the increments of %q add up to more than 64 bits hold; count in larger units", earlier.Key)
		}
		later.Change, later.TtlMs = &api.TxnRequest_Write_Increment{Increment: sum}, earlier.TtlMs
	case isIncrement(later), later.GetSetTtl() && isIncrement(earlier):
		return mixesIncrement(earlier.Key)
	case later.GetSetTtl():
		later.Change = earlier.Change
	}
	return nil
}

// known returns the value of a key that the transaction has read or written.
func (tx *Transaction) known(at place) (data []byte, found bool, err error) {
	switch written := tx.writes[at]; {
	case written == nil || written.GetSetTtl():
		return tx.reads[at].entry.GetValue(), tx.reads[at].entry != nil, nil
	case isIncrement(written):
		return nil, false, mixesIncrement(written.Key)
	default:
		return written.GetPut(), !written.GetDelete(), nil
	}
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
	if _, known := v.tx.reads[at]; !known && v.tx.writes[at] == nil {
		v.tx.mutex.Unlock() // other goroutines can read their keys meanwhile
		entry, err := v.tx.turns.read(v.tx.life, at)
		v.tx.mutex.Lock()
		if err = cmp.Or(v.tx.err, err); err != nil {
			return nil, false, err
		}
		if _, known := v.tx.reads[at]; !known {
			v.tx.reads[at] = seen{entry, at}
		}
	}
	return v.tx.known(at)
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
	if v.tx.err = cmp.Or(placeErr, err, absorb(change, v.tx.writes[at])); v.tx.err != nil {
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
