package ringhold

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A Store reads and writes values of one type in a [Keyspace]. It is safe for concurrent use.
// Keys may hold any bytes. Every write takes a [Fence] as an option.
type Store[V any] struct {
	keys  Keyspace
	codec Codec[V]
}

// An Entry is a key with what it holds.
type Entry[V any] struct {
	Key       string
	Value     V
	Version   uint64
	ExpiresAt time.Time // zero if it never expires
	Siblings  []V       // in a scan of an AVAILABLE keyspace: the further values
}

// Prefix narrows the store, like [Keyspace.Prefix].
func (s Store[V]) Prefix(prefix string) Store[V] { return WithCodec(s.keys.Prefix(prefix), s.codec) }

// Get returns the value of a key. A missing key is no error.
func (s Store[V]) Get(ctx context.Context, key string) (value V, found bool, err error) {
	entry, found, err := s.Entry(ctx, key)
	return entry.Value, found, err
}

// Entry is like Get, with the version and the expiry.
func (s Store[V]) Entry(ctx context.Context, key string) (entry Entry[V], found bool, err error) {
	response, err := s.get(ctx, key)
	if err != nil || response.Entry == nil {
		return entry, false, err
	}
	entry, err = s.entry(response.Entry)
	return entry, err == nil, err
}

// TTL returns the time that a key has left. A missing key does not expire.
func (s Store[V]) TTL(ctx context.Context, key string) (left time.Duration, expires bool, err error) {
	response, err := s.get(ctx, key)
	at := response.GetEntry().GetExpiresAtMs()
	if at == 0 {
		return 0, false, err
	}
	// Older nodes tell only the point in time.
	return time.Duration(cmp.Or(response.TtlMs, max(at-time.Now().UnixMilli(), 1))) * time.Millisecond, true, nil
}

// Put stores a value. It takes [TTL] or [KeepTTL], and [IfAbsent] or [IfVersion].
func (s Store[V]) Put(ctx context.Context, key string, value V, options ...Option) (version uint64, err error) {
	t, err := termsOf(options, ttlOption, keepTTLOption, conditionOption)
	if err != nil {
		return 0, err
	}
	data, err := s.encode(key, value)
	if err != nil {
		return 0, err
	}
	if t.keepTTL {
		response, err := s.edit(ctx, key, t, &api.EditRequest{Change: &api.EditRequest_Value{Value: data}})
		return response.GetVersion(), err
	}
	request := &api.PutRequest{Keyspace: s.keys.name, Key: s.keys.absolute(key), Value: data, Condition: t.condition, TtlMs: t.ttlMs}
	response, err := write(ctx, s.keys.client, api.KvClient.Put, request, &request.Identity, t)
	return response.GetVersion(), err
}

// Delete deletes a key. It takes [IfVersion].
func (s Store[V]) Delete(ctx context.Context, key string, options ...Option) (existed bool, err error) {
	t, err := termsOf(options, conditionOption)
	if err != nil {
		return false, err
	}
	request := &api.DeleteRequest{Keyspace: s.keys.name, Key: s.keys.absolute(key), Condition: t.condition}
	response, err := write(ctx, s.keys.client, api.KvClient.Delete, request, &request.Identity, t)
	return response.GetExisted(), err
}

// Update replaces a value with what change makes of it, returns that, and keeps the time to live.
// If another write comes between, it calls change again, and fails with [NotApplied] when time runs short.
// A missing key is refused with [KeyMissing].
func (s Store[V]) Update(ctx context.Context, key string, change func(V) V, options ...Option) (V, error) {
	return s.update(ctx, key, nil, change, options)
}

// UpdateOr is like Update, but creates a missing key with what change makes of initial.
func (s Store[V]) UpdateOr(ctx context.Context, key string, initial V, change func(V) V, options ...Option) (value V, err error) {
	// Each try decodes its own copy, because change may alter a map or a slice in place.
	data, err := s.encode(key, initial)
	if err != nil {
		return value, err
	}
	return s.update(ctx, key, new(string(data)), change, options)
}

func (s Store[V]) update(ctx context.Context, key string, initial *string, change func(V) V, options []Option) (none V, err error) {
	if _, err := termsOf(options); err != nil {
		return none, err
	}
	if change == nil {
		return none, refusal(Usage, "the function of the update is nil; pass one that returns the new value")
	}
	if ctx, err = s.keys.client.begin(ctx); err != nil {
		return none, err
	}
	ctx, cancel := withDeadline(ctx, s.keys.client.timeout)
	defer cancel()
	deadline, _ := ctx.Deadline()
	var pauses pauses
	for runs := 1; ; runs++ {
		began := time.Now()
		old, found, err := s.Entry(ctx, key)
		unchanged := IfVersion(old.Version)
		if err == nil && !found {
			if initial == nil {
				return none, refusal(KeyMissing, "there is no key %q to update; put it first, or use UpdateOr", s.keys.absolute(key))
			}
			unchanged = IfAbsent()
			old.Value, err = s.decode(key, []byte(*initial))
		}
		if err != nil {
			return none, err
		}
		value := change(old.Value)
		if _, err = s.Put(ctx, key, value, append([]Option{unchanged, KeepTTL()}, options...)...); err == nil {
			return value, nil
		}
		if !isRefused(err, ConditionFailed) {
			return none, err
		}
		// A put that the deadline cuts off would turn a clear failure into a doubt.
		pause := pauses.next(0)
		if time.Until(deadline) < pause+2*time.Since(began) {
			message := fmt.Sprintf("others changed %q during every run of the update (%d in all), so it wrote nothing; allow more time, or use Increment for a counter", s.keys.absolute(key), runs)
			return none, failure{reason: NotApplied, message: message}.as(ErrUnavailable, context.DeadlineExceeded)
		}
		sleep(ctx, pause)
	}
}

// Increment adds to a whole number in decimal text, whatever the codec is. A missing key counts as
// 0. It takes [IfAbsent] or [IfVersion], and a [TTL] that counts only if it creates the key.
func (s Store[V]) Increment(ctx context.Context, key string, by int64, options ...Option) (sum int64, err error) {
	t, err := termsOf(options, ttlOption, conditionOption)
	if err != nil {
		return 0, err
	}
	increment := &api.EditRequest_Increment{By: by, TtlMs: t.ttlMs}
	response, err := s.edit(ctx, key, t, &api.EditRequest{Change: &api.EditRequest_Increment_{Increment: increment}})
	return response.GetNumber(), err
}

// Expire gives a key a new time to live. It takes [IfVersion].
func (s Store[V]) Expire(ctx context.Context, key string, ttl time.Duration, options ...Option) (found bool, err error) {
	ttlMs, err := milliseconds(ttl)
	if err != nil {
		return false, err
	}
	return s.setTTL(ctx, key, ttlMs, options)
}

// Persist takes the time to live from a key. It takes [IfVersion].
func (s Store[V]) Persist(ctx context.Context, key string, options ...Option) (found bool, err error) {
	return s.setTTL(ctx, key, 0, options)
}

func (s Store[V]) setTTL(ctx context.Context, key string, ttlMs int64, options []Option) (bool, error) {
	t, err := termsOf(options, conditionOption)
	if err != nil {
		return false, err
	}
	_, err = s.edit(ctx, key, t, &api.EditRequest{Change: &api.EditRequest_TtlMs{TtlMs: ttlMs}})
	if isRefused(err, "NO_SUCH_KEY") {
		return false, nil
	}
	return err == nil, err
}

func (s Store[V]) get(ctx context.Context, key string) (*api.GetResponse, error) {
	return call(ctx, s.keys.client, policy{}, api.KvClient.Get, &api.GetRequest{Keyspace: s.keys.name, Key: s.keys.absolute(key)})
}

func (s Store[V]) edit(ctx context.Context, key string, t terms, request *api.EditRequest) (*api.EditResponse, error) {
	request.Keyspace, request.Key, request.Condition = s.keys.name, s.keys.absolute(key), t.condition
	return write(ctx, s.keys.client, api.KvClient.Edit, request, &request.Identity, t)
}

func (s Store[V]) entry(wire *api.Entry) (Entry[V], error) {
	key := s.keys.relative(wire.Key)
	value, valueErr := s.decode(key, wire.Value)
	siblings, siblingsErr := s.decodeAll(key, wire.Siblings)
	return Entry[V]{key, value, wire.Version, expiry(wire.ExpiresAtMs), siblings}, cmp.Or(valueErr, siblingsErr)
}

func expiry(atMs int64) time.Time {
	if atMs == 0 {
		return time.Time{}
	}
	return time.UnixMilli(atMs)
}

func (s Store[V]) encode(key string, value V) ([]byte, error) {
	if s.codec.Encode == nil {
		return nil, refusal(Usage, "the store has no Encode function; take it from Client.Keyspace, with a whole codec")
	}
	data, err := s.codec.Encode(value)
	if err != nil {
		return nil, refusal(CodecFailed, "the codec cannot encode the value for %q: %w", s.keys.absolute(key), err)
	}
	return data, nil
}

func (s Store[V]) decode(key string, data []byte) (value V, err error) {
	if s.codec.Decode == nil {
		return value, refusal(Usage, "the codec of the store has no Decode function; give it one")
	}
	value, err = s.codec.Decode(data)
	if err != nil {
		return value, refusal(CodecFailed, "the codec cannot decode the value of %q; look at it with Bytes: %w", s.keys.absolute(key), err)
	}
	return value, nil
}

func (s Store[V]) decodeAll(key string, all [][]byte) (values []V, err error) {
	for _, data := range all {
		value, err := s.decode(key, data)
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}
